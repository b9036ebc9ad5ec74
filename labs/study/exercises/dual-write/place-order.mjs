// The caller of a checkout: node place-order.mjs PORT ID [ITEM]. Exit code 0 means that the service accepted the order.
import { createRequire } from 'node:module';

// An import would also load the WebSocket client, which doubles the CPU time of this process.
const { request } = createRequire(import.meta.url)('node:http');

const [port, id, item] = process.argv.slice(2);
const headers = { 'Content-Type': 'application/json' };

function fail(reason) {
  console.error(`POST /orders: ${reason}`);
  process.exit(1);
}

request({ host: '127.0.0.1', port, method: 'POST', path: '/orders', headers }, ({ statusCode }) =>
  statusCode < 300 ? process.exit(0) : fail(`HTTP ${statusCode}`),
)
  .on('error', ({ message }) => fail(message))
  .end(JSON.stringify(item ? { id, item, buyer: id.replace('order-', 'buyer-0') } : { id, amount: 25 }));
