import type { Clock } from '../ports/clock.ts';
import type { Environment } from '../ports/environment.ts';
import type { Network } from '../ports/network.ts';
import type { Random } from '../ports/random.ts';

/** The client side of a SASL mechanism. `rpc/login.ts` carries the messages. */
export interface SaslLogin {
  readonly mechanism: string;
  /** Starts an exchange, for a new connection or a re-authentication. Rejects with SaslError. */
  begin(): Promise<SaslExchange>;
}

export interface SaslExchange {
  /** The initial client message. */
  readonly first: Buffer;
  /**
   * Returns the response to a server challenge, or null if the exchange is complete. Throws SaslError if the server
   * rejects the client or fails to prove its identity.
   */
  answer(challenge: Buffer): Buffer | null;
}

export class SaslError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'SaslError';
  }
}

export interface LoginPorts {
  readonly clock: Clock;
  readonly random: Random;
  readonly network: Network;
  readonly environment?: Environment | undefined;
}

export type ParsedLogin =
  | { readonly ok: true; readonly login: SaslLogin }
  | { readonly ok: false; readonly setting: string; readonly problem: string };
