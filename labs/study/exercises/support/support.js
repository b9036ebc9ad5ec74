// Helpers for the service. The bug is not in this file.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

/** Sends JSON text to the API. Throws if the connection fails or the status is not 2xx. */
export async function post(path, body, headers = {}) {
  const response = await fetch(process.env.API_URL + path, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', ...headers },
    body,
    signal: AbortSignal.timeout(30_000),
  });
  await response.arrayBuffer();
  if (!response.ok) throw new Error(`POST ${path}: HTTP ${response.status}`);
}

/** Calls `action` until it does not throw. */
export async function retry(action) {
  for (let waitMs = 100; ; waitMs = Math.min(2 * waitMs, 1000)) {
    try {
      return await action();
    } catch (error) {
      console.error(`Retrying: ${error.message}`);
      await sleep(waitMs);
    }
  }
}

/** Makes `serve` respond with 409. */
export class Conflict extends Error {}

/** Calls `handle` with the body of each HTTP request. Responds with 201 when it returns, and 500 if it throws. */
export function serve(handle) {
  createServer(async (request, response) => {
    try {
      await handle(await text(request));
      response.writeHead(201).end();
    } catch (error) {
      if (error instanceof Conflict) return response.writeHead(409).end();
      console.error(error);
      response.writeHead(500).end();
    }
  }).listen(process.env.PORT, '127.0.0.1');
}
