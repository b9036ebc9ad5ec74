import { TokenError } from './jwt.ts';
import type { SaslServer, SaslStep } from './sasl-server.ts';
import { shownName } from './sasl-server.ts';

/**
 * The OAUTHBEARER server (RFC 7628). `validate` checks the token and returns its subject.
 *
 * An invalid token gets a JSON error challenge. Authentication fails once the client acknowledges it.
 */
export type ValidateToken = (token: string) => Promise<{ readonly subject: string; readonly expiresMs: number }>;

const SEPARATOR = '\x01';
const HEADER = /^n,(?:a=([^,]*))?,$/;
const BEARER = /^auth=Bearer +(\S+)$/i;
const OTHER_ID =
  "Authentication failed: Client requested an authorization id that is different from the token's principal name";

export function tokenServer(validate: ValidateToken): SaslServer {
  let refusal: Extract<SaslStep, { kind: 'refused' }> | null = null;
  return {
    async answer(message): Promise<SaslStep> {
      if (refusal !== null) return refusal;
      const [header = '', ...pairs] = message.toString().split(SEPARATOR);
      const match = HEADER.exec(header);
      const token = pairs.flatMap((pair) => BEARER.exec(pair)?.[1] ?? [])[0];
      if (match === null || token === undefined) return { kind: 'refused', cause: 'malformed OAUTHBEARER message' };
      try {
        const { subject, expiresMs } = await validate(token);
        const [, authorizationId] = match;
        if (authorizationId !== undefined && authorizationId !== '' && authorizationId !== subject) {
          return { kind: 'refused', told: OTHER_ID, cause: `the authorization id differs from ${shownName(subject)}` };
        }
        return { kind: 'done', bytes: Buffer.alloc(0), name: subject, validUntilMs: expiresMs };
      } catch (error) {
        const told = JSON.stringify({ status: error instanceof TokenError ? error.status : 'invalid_token' });
        refusal = { kind: 'refused', told, cause: `invalid token: ${(error as Error).message}` };
        return { kind: 'continue', bytes: Buffer.from(told) };
      }
    },
  };
}
