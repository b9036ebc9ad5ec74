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
