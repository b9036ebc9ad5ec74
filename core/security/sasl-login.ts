import type { Clock } from '../ports/clock.ts';
import type { Environment } from '../ports/environment.ts';
import type { Network } from '../ports/network.ts';
import type { Random } from '../ports/random.ts';

/** The client's side of SASL: how somebody proves who they are, message by message. What carries the messages is `rpc/login.ts`. */
export interface SaslLogin {
  readonly mechanism: string;
  /** For each connection, and each time that a session ends. Rejects with SaslError. */
  begin(): Promise<SaslExchange>;
}

export interface SaslExchange {
  /** What is said first. */
  readonly first: Buffer;
  /** What is said to the server's message; null when nothing is left to say. Throws SaslError: the server is not who it should be, or refuses. */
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
