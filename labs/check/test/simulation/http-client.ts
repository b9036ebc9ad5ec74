/** A script's client of the downstream service at `{http}`. It keeps connections alive, and does not retry. */
import { Connection, Pool, type ResponseReader } from './connection.ts';
import type { Process } from './process.ts';

interface PostOptions {
  readonly method?: 'POST' | 'PUT';
  readonly idempotencyKey?: string;
  /** Default: none. */
  readonly timeoutMs?: number;
}

export class HttpClient {
  readonly #pool: Pool<string>;

  constructor(process: Process, url: () => string) {
    this.#pool = new Pool(async () => new Connection(process, process.connect(url()), headReader()));
  }

  /** Returns the status, whatever it is. @throws ConnectionError */
  post(path: string, body: unknown, { method = 'POST', idempotencyKey, timeoutMs }: PostOptions = {}): Promise<number> {
    const text = JSON.stringify(body);
    const request = [
      `${method} ${path} HTTP/1.1`,
      'Host: downstream',
      'Content-Type: application/json',
      `Content-Length: ${Buffer.byteLength(text)}`,
      ...(idempotencyKey === undefined ? [] : [`Idempotency-Key: ${idempotencyKey}`]),
      '',
      text,
    ];
    return this.#pool.use(async (connection) => {
      const head = await connection.request(request.join('\r\n'), timeoutMs);
      if (/^connection: close/im.test(head)) connection.close();
      return Number(head.split(' ')[1]);
    });
  }
}

/** Returns the head of each response when its body is complete. */
function headReader(): ResponseReader<string> {
  let text = '';
  return (chunk: Buffer) => {
    text += chunk.toString('latin1');
    const headLength = text.indexOf('\r\n\r\n') + 4;
    const head = text.slice(0, headLength);
    if (headLength < 4 || text.length < headLength + Number(/^content-length: (\d+)/im.exec(head)?.[1] ?? 0))
      return undefined;
    text = '';
    return head;
  };
}
