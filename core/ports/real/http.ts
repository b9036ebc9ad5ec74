/** One HTTP request over node:http or node:https. `fetch` is not used because it cannot take a truststore. */
import http from 'node:http';
import https from 'node:https';
import type { HttpRequest, HttpResponse } from '../environment.ts';
import { NetworkError } from '../network.ts';
import { clientOptions, TLS_PROBLEM } from './tls/contexts.ts';

const RESPONSE_BYTES_MAX = 1024 * 1024;
const TIMEOUT_MS_MAX = 2 ** 31 - 1;
const HANDSHAKE_FAILURE = /CERT|^ERR_(SSL|TLS)|^UNABLE_TO|^EPROTO$|^INVALID_(CA|PURPOSE)$/;

export function sendRequest(request: HttpRequest): Promise<HttpResponse> {
  const { headers, body, connectTimeoutMs, readTimeoutMs } = request;
  return new Promise((resolve, reject) => {
    const url = new URL(request.url);
    const options = { method: body === null ? 'GET' : 'POST', headers, agent: false };
    const sent =
      url.protocol === 'https:' ? https.request(url, { ...options, ...tlsOf(request) }) : http.request(url, options);
    let timer: NodeJS.Timeout | undefined;
    const fail = (code: string, message: string): void => {
      clearTimeout(timer);
      reject(new NetworkError(code, message));
      sent.destroy();
    };
    const expectWithin = (what: string, ms: number): void => {
      clearTimeout(timer);
      timer = setTimeout(() => fail('ETIMEDOUT', `no ${what} within ${ms} ms`), Math.min(ms, TIMEOUT_MS_MAX));
    };
    const onError = ({ code = '', message }: NodeJS.ErrnoException): void =>
      fail(HANDSHAKE_FAILURE.test(code) ? TLS_PROBLEM : code, message || code);
    expectWithin('connection', connectTimeoutMs);
    sent.on('socket', (socket) => socket.once('connect', () => expectWithin('response', readTimeoutMs)));
    sent.on('error', onError);
    sent.on('response', (response) => {
      const chunks: Buffer[] = [];
      let bytes = 0;
      response.on('error', onError);
      response.on('data', (chunk: Buffer) => {
        bytes += chunk.length;
        if (bytes > RESPONSE_BYTES_MAX) fail('EMSGSIZE', `the response is larger than ${RESPONSE_BYTES_MAX} bytes`);
        else chunks.push(chunk);
      });
      response.on('end', () => {
        clearTimeout(timer);
        resolve({ status: response.statusCode ?? 0, body: Buffer.concat(chunks).toString() });
      });
    });
    sent.end(body ?? undefined);
  });
}

function tlsOf({ tls }: HttpRequest): https.RequestOptions {
  try {
    return clientOptions(tls);
  } catch (error) {
    throw new NetworkError(TLS_PROBLEM, (error as Error).message);
  }
}
