// Bug: loses a charge. After one failed call, the relay parks its row, and nothing reads parked rows.
// Fix: leave the row as it is, so that the next poll tries again.
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from './lib/postgres.mjs';
import { consume, safe } from './lib/service.mjs';

const database = await connect(
  'CREATE TABLE IF NOT EXISTS charges (id text PRIMARY KEY, sent boolean DEFAULT false, parked boolean DEFAULT false)',
);
const relay = await connect();

await consume('billing', ({ id }) => database.query('INSERT INTO charges VALUES ($1) ON CONFLICT DO NOTHING', [id]));

for (; ; await sleep(500)) {
  for (const { id } of (await relay.query('SELECT id FROM charges WHERE NOT sent AND NOT parked')).rows) {
    const request = { method: 'POST', headers: { 'Idempotency-Key': id }, body: JSON.stringify({ id }) };
    const response = await fetch(process.env.PAYMENTS_URL, request).catch(console.error);
    if (response?.ok) await relay.query('UPDATE charges SET sent = true WHERE id = $1', [id]);
    else if (!safe) await relay.query('UPDATE charges SET parked = true WHERE id = $1', [id]);
  }
}
