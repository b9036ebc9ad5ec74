// The application around each client: a handler for consumed messages, and an HTTP endpoint that publishes.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

export const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS?.split(',');
export const isConsumer = process.env.ROLE === 'consumer';
export const safe = process.env.SAFE === '1';

export async function handle(value) {
  const response = await fetch(process.env.PAYMENTS_URL, { method: 'POST', body: value });
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
}

/** Acknowledges a request only if `publish` succeeds. */
export function serve(publish) {
  createServer((request, response) =>
    text(request)
      .then(publish)
      .then(
        () => response.writeHead(201).end(),
        (error) => response.writeHead(503).end(error.message),
      ),
  ).listen(Number(process.env.PORT), '127.0.0.1');
}

/** Starts each call of `send` when the previous one has finished. */
export function oneAtATime(send) {
  let previous = Promise.resolve();
  return (...args) => {
    const result = previous.then(() => send(...args));
    previous = result.catch(() => {});
    return result;
  };
}
