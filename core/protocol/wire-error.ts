/**
 * A malformed message: truncated, with an invalid length, or with an unknown enum value. The connection that sent it is
 * closed.
 */
export class WireError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'WireError';
  }
}
