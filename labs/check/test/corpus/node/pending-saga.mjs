// Two services, selected by the argument: payments stores a pending booking and charges it, and bookings confirms it.
// Bug: after a failed charge, the booking stays pending for ever.
// Fix: retry the charge.
import { connect } from './lib/postgres.mjs';
import { charge, consume, publisher, safe } from './lib/service.mjs';

if (process.argv[2] === 'payments') {
  const publish = await publisher();
  const database = await connect('CREATE TABLE IF NOT EXISTS bookings (id text PRIMARY KEY, status text)');
  const chargeOnce = (order) => fetch(process.env.PAYMENTS_URL, { method: 'POST', body: JSON.stringify(order) });
  await consume('payments', async (order) => {
    await database.query("INSERT INTO bookings VALUES ($1, 'pending') ON CONFLICT DO NOTHING", [order.id]);
    if (safe) await charge(order);
    else if (!(await chargeOnce(order).catch(console.error))?.ok) return;
    await publish('paid', order.id, order);
  });
} else {
  const database = await connect();
  const confirm = ({ id }) => database.query("UPDATE bookings SET status = 'confirmed' WHERE id = $1", [id]);
  await consume('bookings', confirm, ['paid']);
}
