// Renders the frameworks' part of the manual page from the recorded checks.
import { table } from '../table.ts';
import { rowOf, type WorkerCheck, type WorkerRow } from './recorded.ts';
import { WORKERS } from './workers.ts';

function cell({ verdict, violations, faults }: WorkerCheck): string {
  if (verdict === 'pass') return `Passes (${faults.tried} faults)`;
  const found = violations.map(({ kind, fault, causeId, reproduced, attempts }) => {
    const times = reproduced ? `${reproduced} of ${attempts}` : 'seen once';
    return `**${kind[0]!.toUpperCase()}${kind.slice(1)}**: \`${causeId}\` under \`${fault.split('@')[0]}\`, ${times}`;
  });
  return verdict === 'fail' ? found.join('; ') : 'Inconclusive';
}

export function renderWorkers(rows: readonly WorkerRow[]): string {
  const cells = Object.values(WORKERS).flatMap((worker) => {
    const row = rowOf(worker, rows);
    if (row === undefined) return [];
    const { name, broker, version, defaults, withChange } = row;
    return [[name, broker, version, cell(defaults), ...(withChange ? [worker.change, cell(withChange)] : ['', ''])]];
  });
  return `## Frameworks

The results were recorded on ${[...new Set(rows.map(({ date }) => date))].sort().join(', ')}. Each worker makes one idempotent insert into PostgreSQL, and does not catch
errors. Each result is one [default check](check-frameworks.md), which stops at its first violation. The change is the
sum of the fixes that mqlab prints.

${table(['Framework', 'Broker', 'Version', 'Defaults', 'Change', 'With the change'], cells)}

- A pass can have warnings. NestJS on Kafka starts a new group at the end of the topic, and stops at a poison record.
- Dramatiq has a flaw that no setting removes. After a reconnect it acknowledges with old delivery tags, which can lose
  a message. That is a race, so a check can miss it.`;
}
