// Bug: stores an order twice. It retries an INSERT that has timed out, although the server may have stored its rows.
// Fix: a ReplacingMergeTree that is sorted by the order's id.
import { setTimeout as sleep } from 'node:timers/promises';
import { createClient } from '@clickhouse/client';
import { consume, safe } from './lib/service.mjs';

const clickhouse = createClient({ url: process.env.CLICKHOUSE_URL, compression: { request: true } });
const engine = safe ? 'ReplacingMergeTree' : 'MergeTree';
await clickhouse.command({
  query: `CREATE TABLE IF NOT EXISTS payments (id String, amount Int64) ENGINE = ${engine} ORDER BY id`,
});

await consume('billing', async ({ id, amount }) => {
  for (;;) {
    try {
      return await clickhouse.insert({ table: 'payments', values: [{ id, amount }], format: 'JSONEachRow' });
    } catch (error) {
      console.error('retrying:', error.message);
      await sleep(200);
    }
  }
});
