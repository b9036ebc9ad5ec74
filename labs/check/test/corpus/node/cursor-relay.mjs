// Bug: loses an event whose transaction commits late. The relay reads the events after the last sequence number.
// Fix: read the events that are not marked as sent.
import { setTimeout as sleep } from 'node:timers/promises';
import { serve } from './lib/http.mjs';
import { connect } from './lib/postgres.mjs';
import { exit, publisher, safe } from './lib/service.mjs';

const database = await connect(
  'CREATE TABLE IF NOT EXISTS events (seq serial PRIMARY KEY, order_id text, sent boolean NOT NULL DEFAULT false)',
);
const publish = await publisher();

serve(async ({ id }) => {
  const own = await connect();
  try {
    await own.query('BEGIN');
    await own.query('INSERT INTO events (order_id) VALUES ($1)', [id]);
    await own.query('COMMIT');
  } finally {
    await own.end();
  }
});

const unsent = safe ? 'NOT sent' : 'seq > (SELECT coalesce(max(seq), 0) FROM events WHERE sent)';
for (; ; await sleep(300)) {
  const { rows } = await database.query(`SELECT seq, order_id AS id FROM events WHERE ${unsent} ORDER BY seq`);
  for (const { seq, id } of rows) {
    await publish('orders', id, { id }).catch(exit);
    await database.query('UPDATE events SET sent = true WHERE seq = $1', [seq]);
  }
}
