/**
 * Applies fault rules in front of a broker's request handler.
 *
 * Invariant: a response passes through untouched, and so still uses sendfile, unless a rule adds errors to it. The
 * connection handles one request at a time, which keeps responses in order behind a request that waits.
 */
import { apiOf } from '../protocol/messages/all.ts';
import { decodeResponse, encodeResponse, readCorrelationId } from '../rpc/request-codec.ts';
import type { Reply, RequestHandler, ServerConnection } from '../rpc/server-connection.ts';
import type { FaultSource } from './fault-source.ts';
import { joinFrame } from './frames.ts';
import type { TopicNameOf } from './request-subjects.ts';
import { type Ending, isIdle, type Plan, screen } from './screen.ts';

/** The client ids with which nodes call each other, for example to replicate, and that of the control API. */
const NODE_CLIENT_ID = /^((broker|mqlab-node)-\d+|mqlab-control)$/;
const NOTHING: Reply = { kind: 'nothing' };
/** With `parts`, the responses to earlier requests are sent before the connection closes. */
const CLOSE: Reply = { kind: 'close', reason: 'a fault rule fired', parts: [] };

export function withFaults(
  handle: RequestHandler,
  source: FaultSource,
  nodeId: number,
  topicNameOf: TopicNameOf,
): RequestHandler {
  const stalled = new WeakSet<ServerConnection>();

  const end = (ending: Ending, connection: ServerConnection): Reply => {
    stalled.add(connection);
    return ending === 'close' ? CLOSE : NOTHING;
  };

  const carryOut = (plan: Plan, connection: ServerConnection): Reply | Promise<Reply> => {
    if (plan.kind === 'respond') return { kind: 'send', parts: plan.parts };
    if (plan.kind !== 'serve') return end(plan.kind, connection);
    const { frame, amend, ending } = plan;
    if (amend === undefined && ending === undefined) return handle(frame, connection);
    const api = apiOf(frame.readInt16BE(0))!;
    const version = frame.readInt16BE(2);
    return after(handle(frame, connection), (reply) => {
      if (ending !== undefined) return end(ending, connection);
      if (reply.kind !== 'send') return reply;
      const served = joinFrame(reply.parts);
      const response = amend!(decodeResponse(api, version, served));
      return { ...reply, parts: encodeResponse(api, version, readCorrelationId(served), response) };
    });
  };

  return (frame, connection) => {
    if (stalled.has(connection)) return NOTHING;
    if (isIdle(source.interest)) return handle(frame, connection);
    const plan = screen(source, frame, {
      broker: nodeId,
      connection: connection.id,
      topicNameOf,
      isNode: (clientId) => NODE_CLIENT_ID.test(clientId ?? ''),
      whenClosed: (listener) => {
        connection.readAhead();
        return connection.whenClosed(listener);
      },
    });
    return after(plan, (settled) => carryOut(settled, connection));
  };
}

/** Stays synchronous if it can, because a promise parks the connection. */
function after<T>(value: T | Promise<T>, next: (value: T) => Reply | Promise<Reply>): Reply | Promise<Reply> {
  return value instanceof Promise ? value.then(next) : next(value);
}
