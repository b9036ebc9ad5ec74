import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { RecordedRow } from '../../../catalog/client-defaults/recorded-checks.ts';
import { CLIENTS } from './clients.ts';
import { readWorkerRows } from './frameworks/recorded.ts';
import { WORKERS } from './frameworks/workers.ts';
import { PAGE, renderPage } from './page.ts';
import { COLUMNS, RABBITMQ_CLIENTS } from './rabbitmq/clients.ts';
import { readRabbitmqRows } from './rabbitmq/recorded.ts';
import { readRecorded } from './recorded.ts';

const rows = readRecorded();
const onRabbitmq = readRabbitmqRows();

test('client-defaults.md matches the page generated from the recorded results', async () => {
  await expect(renderPage(rows, onRabbitmq, readWorkerRows())).toMatchFileSnapshot(fileURLToPath(PAGE));
});

test('the recording has every client as consumer and producer, with its current version, code and recommended change', () => {
  const expected = CLIENTS.flatMap((client) =>
    (['consumer', 'producer'] as const).map((role) => {
      const { code, change = null } = client[role];
      return { client: client.name, version: client.version, role, code, change };
    }),
  );
  expect(rows, 'Run: npm run client-defaults').toMatchObject(expected);
});

test('the generated table shows "Inconclusive" for an unfinished check, and "No" only for a check that passed', () => {
  const faults = { tried: 3, total: 9 };
  const row: RecordedRow = {
    ...rows.find(({ role }) => role === 'producer')!,
    defaults: [
      { expect: 'exactly-once', verdict: 'inconclusive', violations: [], faults },
      { expect: 'at-most-once', verdict: 'pass', violations: [], faults },
    ],
  };
  expect(renderPage([row], [])).toContain('| Inconclusive | No (3 faults) |');
});

test('every RabbitMQ client is recorded with its current version and the faults of each column, and passes with its change', () => {
  const expected = RABBITMQ_CLIENTS.flatMap(({ name, version }) =>
    (['consumer', 'producer'] as const).map((role) => ({
      client: name,
      version,
      role,
      defaults: COLUMNS[role].map(({ faults }) => ({ kinds: faults, verdict: expect.stringMatching(/pass|fail/) })),
      withChange: { kinds: COLUMNS[role].flatMap(({ faults }) => faults), verdict: 'pass' },
    })),
  );
  expect(onRabbitmq, 'Run: npm run client-defaults -- RabbitMQ').toMatchObject(expected);
});

test('every framework is recorded with its current version', () => {
  const expected = Object.values(WORKERS).map(({ name, broker, version }) => ({ name, broker, version }));
  expect(readWorkerRows(), 'Run: npm run client-defaults -- worker').toMatchObject(expected);
});
