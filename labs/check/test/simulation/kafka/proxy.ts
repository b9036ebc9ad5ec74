/**
 * Carries one instance's requests to the logs in memory. The real tap reads them, and the real rules decide their faults.
 *
 * Invariants, as in the real proxy: a connection serves its requests in order. A held request is dropped if the
 * connection closes. A request that has arrived is otherwise served, even if the instance has ended.
 */
import type { Message as Body } from '@mqlab/core/faults/proxy/translator.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import type { Api } from '@mqlab/core/protocol/schema.ts';
import { KafkaFaults, RULES } from '../../../service/brokers/kafka/faults.ts';
import { KafkaTap, type TapParts } from '../../../service/brokers/kafka/tap.ts';
import type { Socket } from '../../../service/network.ts';
import type { BrokerProxy } from '../../../service/rig/broker.ts';
import { placeholdersOf } from '../../../service/rig/environment.ts';
import type { MemoryNetwork } from '../network.ts';
import type { ApiName, KafkaServer } from './server.ts';

interface Request {
  readonly api: ApiName;
  readonly body: Body;
}

export async function openProxy(
  parts: Omit<TapParts, 'faults'>,
  server: KafkaServer,
  network: MemoryNetwork,
): Promise<BrokerProxy> {
  const { instance, conversation } = parts;
  // Only the rule engine uses this clock, and it gets no requests.
  const faults = new KafkaFaults(realPorts().clock, instance, conversation);
  const tap = new KafkaTap({ ...parts, faults });
  const sockets = new Set<Socket>();

  /** Returns whether the connection serves further requests. */
  const serve = async (socket: Socket, { api: name, body: sent }: Request): Promise<boolean> => {
    // A retry is another request, and the tap may change this one.
    const body = { ...sent };
    const action = faults.actionFor(name, body);
    if (action instanceof Promise && !(await action.then(() => instance.isAlive && socket.writable))) return false;
    const rule = RULES.find(([applied, { api = name }]) => applied === action && api === name)?.[1];
    if (rule?.action === 'disconnect') return false;
    const response =
      rule?.action === 'error'
        ? { errorCode: ErrorCode[rule.error as keyof typeof ErrorCode] }
        : await forward({ name } as Api, body);
    if (rule?.action === 'drop-response') return false;
    if (body.acks !== 0 && socket.writable) socket.write(response);
    // A broker reports the error of a request without a response by closing the connection.
    return body.acks !== 0 || rule === undefined;
  };
  const forward = async (api: Api, request: Body): Promise<Body> => {
    const follower = tap.follow(api, request);
    const response = Promise.resolve<Body>(server.apis[api.name as ApiName](request as never));
    tap.onRequest(api, request, () => response);
    if (request.acks !== 0) follower?.(await response);
    return response;
  };
  const onConnection = (socket: Socket): void => {
    let last = Promise.resolve(true);
    sockets.add(socket.on('error', () => {}).on('close', () => sockets.delete(socket)));
    socket.on('data', (request: Request) => {
      last = last.then(async (isOpen) => (isOpen && (await serve(socket, request))) || !socket.destroy());
    });
  };
  const { port, close } = await network.listen(onConnection, { objectMode: true });
  const disconnect = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  return {
    addresses: placeholdersOf('bootstrap', `127.0.0.1:${port}`),
    ports: [port],
    writes: tap.writes,
    disconnect,
    async close() {
      close();
      disconnect();
    },
  };
}
