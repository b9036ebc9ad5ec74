/**
 * RPC between an application's processes, with one connection per call and one line of JSON in each direction.
 *
 * Invariant: a rejected call may still have been executed, unless it was rejected with `Refused`.
 */
import type { Connection } from '@mqlab/core/ports/network.ts';
import type { Ports } from '@mqlab/core/ports/ports.ts';

const PORT = 9000;

export class Refused extends Error {}

interface Message {
  readonly answer?: unknown;
  readonly refused?: string;
}

function receive(connection: Connection, onLine: (text: string) => void, onClose?: () => void): void {
  let text = '';
  connection.start({
    onData(chunk) {
      text += chunk.toString('utf8');
      if (text.endsWith('\n')) onLine(text);
    },
    ...(onClose === undefined ? { onClose() {} } : { onClose }),
  });
}

interface Callee {
  readonly host: string;
  /** The timeout for connecting, and again for the response. */
  readonly answerMsMax: number;
}

/** Serves calls with the methods of `target`. */
export async function serve(ports: Ports, target: object): Promise<void> {
  const methods = target as Readonly<Record<string, (...given: readonly unknown[]) => unknown>>;
  await ports.network.listen({ host: '0.0.0.0', port: PORT }, (connection) => {
    receive(connection, async (text) => {
      const { method, given } = JSON.parse(text) as { readonly method: string; readonly given: readonly unknown[] };
      let message: Message;
      try {
        message = { answer: (await methods[method]!(...given)) ?? null };
      } catch (error) {
        message = { refused: error instanceof Error ? error.message : String(error) };
      }
      connection.send([Buffer.from(`${JSON.stringify(message)}\n`)]);
      connection.end();
    });
  });
}

export async function call<Answer>(
  ports: Ports,
  { host, answerMsMax }: Callee,
  method: string,
  ...given: unknown[]
): Promise<Answer> {
  const connection = await ports.network.connect({ host, port: PORT }, answerMsMax);
  return new Promise((resolve, reject) => {
    const timer = ports.clock.setTimer(answerMsMax, () => {
      connection.end();
      reject(new Error('no answer'));
    });
    const onLine = (text: string): void => {
      timer.cancel();
      const { answer, refused } = JSON.parse(text) as Message;
      if (refused === undefined) resolve(answer as Answer);
      else reject(new Refused(refused));
    };
    receive(connection, onLine, () => {
      timer.cancel();
      reject(new Error('the connection broke'));
    });
    connection.send([Buffer.from(`${JSON.stringify({ method, given })}\n`)]);
  });
}
