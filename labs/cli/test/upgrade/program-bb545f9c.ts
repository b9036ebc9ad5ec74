// A program against the `mqlab` package of release bb545f9c. It is never changed.
import { DatabaseSync } from 'node:sqlite';
import { type ChangedEntries, checkService, type ExistingDataResult, type OverdueMessage } from 'mqlab';

export async function checkExistingStock(cwd: string, file: string) {
  const database = new DatabaseSync(file);
  database.exec('CREATE TABLE stock (item TEXT PRIMARY KEY, units INTEGER)');
  database.exec("INSERT INTO stock VALUES ('book', 100000), ('pen', 100000)");
  database.close();
  const result = await checkService({
    command: ['node', 'stock.mjs'],
    cwd,
    sqlite: [file],
    env: { STOCK_FILE: file },
    firstOffset: 1000,
    faults: ['duplicate'],
  });
  const existing: ExistingDataResult | undefined = result.existingData;
  return {
    verdict: result.verdict,
    stores: existing?.stores.length,
    unguarded: existing?.unguarded,
    changes: existing?.changes.map(({ store: _, ...entries }: ChangedEntries) => entries),
    overdue: (result.overdue ?? []).map(({ id, effects }: OverdueMessage) => `${id}: ${effects.join()}`),
  };
}
