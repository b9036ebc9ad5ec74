// Records the RabbitMQ rows for `../record.ts`, with the first rabbitmq-server on the PATH.
import { writeFileSync } from 'node:fs';
import { startSharedRabbitmq, whyNoRabbitmq } from '../../harness/rabbitmq.ts';
import { inParallel } from '../../harness/run-check.ts';
import { buildRabbitmqPrograms, checkRow } from './check.ts';
import { COLUMNS, RABBITMQ_CLIENTS } from './clients.ts';
import { type RabbitmqRow, RECORDED_RABBITMQ, readRabbitmqRows } from './recorded.ts';

export const RABBITMQ_ROWS = RABBITMQ_CLIENTS.flatMap((client) =>
  (['consumer', 'producer'] as const).map((role) => ({ client, role, name: `RabbitMQ ${client.name} ${role}` })),
);

/** Saves after each row. A row that cannot be checked is reported, and sets the exit code. */
export async function recordRabbitmq(selected: typeof RABBITMQ_ROWS, parallel: number, logs: string): Promise<void> {
  const missing = whyNoRabbitmq();
  if (missing !== null) return fail('RabbitMQ', missing);
  const server = await startSharedRabbitmq(selected.reduce((sum, { role }) => sum + COLUMNS[role].length + 1, 0));
  try {
    await inParallel(selected, parallel, async ({ client, role, name }) => {
      try {
        const launcher = await buildRabbitmqPrograms(client.language);
        if ('missing' in launcher) return fail(name, launcher.missing);
        save(await checkRow({ client, role, launcher, nextUrl: server.nextUrl, logs }));
      } catch (error) {
        fail(name, (error as Error).message);
      }
    });
  } finally {
    await server.stop();
  }
}

function fail(name: string, reason: string): void {
  console.error(`${name} was not recorded. ${reason}`);
  process.exitCode = 1;
}

function save(row: RabbitmqRow): void {
  const known = [row, ...readRabbitmqRows()];
  const rows = RABBITMQ_ROWS.flatMap(
    ({ client, role }) => known.find((each) => each.client === client.name && each.role === role) ?? [],
  );
  writeFileSync(RECORDED_RABBITMQ, `${JSON.stringify({ rows }, null, 2)}\n`);
}
