/** The reply codes and texts of RabbitMQ that the proxy sends or recognizes. */

export const REPLY = {
  success: 200,
  noRoute: 312,
  connectionForced: 320,
  accessRefused: 403,
  notFound: 404,
  resourceLocked: 405,
  preconditionFailed: 406,
} as const;

export const FORCED = "CONNECTION_FORCED - broker forced connection closure with reason 'shutdown'";

/** A reply text has at most 255 bytes. */
export function nodeDownText(queue: string): string {
  return `NOT_FOUND - home node 'rabbit@node2' of durable queue '${queue.slice(0, 50)}' in vhost '/' is down or inaccessible`;
}
