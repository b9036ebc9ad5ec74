// What the Node.js services share on either broker.
export const safe = process.env.SAFE === '1';

/** Ends the process, which rolls back open transactions and leaves the current message unacknowledged. */
export function exit(error) {
  console.error(error);
  process.exit(1);
}

/** @param key The idempotency key. */
export async function charge(order, key = order.id) {
  const headers = { 'Content-Type': 'application/json', 'Idempotency-Key': key };
  const response = await fetch(process.env.PAYMENTS_URL, { method: 'POST', headers, body: JSON.stringify(order) });
  await response.arrayBuffer();
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
}
