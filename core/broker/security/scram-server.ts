import type { Random } from '../../ports/random.ts';
import { hmacOf, isSameSecret } from '../../security/hmac.ts';
import {
  authMessage,
  hashed,
  nameOfScram,
  SCRAM_ITERATIONS_MIN,
  type ScramCredential,
  type ScramMechanism,
  scramFields,
  xored,
} from '../../security/scram.ts';
import { type SaslServer, type SaslStep, shownName } from './sasl-server.ts';

/**
 * The SCRAM server (RFC 5802). The client proves that it knows the password, and the server that it has the credential.
 *
 * Invariant: users cannot be enumerated. An unknown user gets a challenge with a stable salt, and fails at the proof.
 */
export interface ScramUsers {
  credentialOf(name: string, mechanism: ScramMechanism): ScramCredential | null;
  /** Looks up a delegation token. The client sends the token id as its user name. */
  tokenOf(tokenId: string, mechanism: ScramMechanism): TokenCredential | null;
  readonly random: Random;
  /** A random per-node secret from which the salts of unknown users are derived. */
  readonly secret: Buffer;
}

export interface TokenCredential {
  readonly credential: ScramCredential;
  /** The principal that the token authenticates as. */
  readonly owner: string;
  readonly validUntilMs: number;
}

const NONCE_BYTES = 20;
const CLIENT_FIRST = /^(n|y|p=[^,]*),(?:a=([^,]*))?,(.*)$/s;

export function scramServer(mechanism: ScramMechanism, users: ScramUsers): SaslServer {
  let asked: {
    readonly name: string;
    readonly header: string;
    readonly bare: string;
    readonly first: string;
    readonly nonce: string;
    readonly credential: ScramCredential | null;
    readonly token: TokenCredential | null;
  } | null = null;
  const malformed: SaslStep = { kind: 'refused', cause: 'malformed SCRAM message' };

  const begin = (text: string): SaslStep => {
    const match = CLIENT_FIRST.exec(text);
    if (match === null) return malformed;
    const [, binding, authorizationId, bare] = match;
    if (binding!.startsWith('p=')) return { kind: 'refused', cause: 'channel binding is not supported' };
    const fields = scramFields(bare!);
    const name = nameOfScram(fields.get('n') ?? '');
    const clientNonce = fields.get('r') ?? '';
    if (name === null || name === '' || clientNonce === '' || fields.has('m')) return malformed;
    if (authorizationId !== undefined && nameOfScram(authorizationId) !== name) {
      const told = 'Authentication failed: Client requested an authorization id that is different from username';
      return { kind: 'refused', told, cause: 'the authorization id differs from the username' };
    }
    const isToken = fields.get('tokenauth')?.toLowerCase() === 'true';
    const token = isToken ? users.tokenOf(name, mechanism) : null;
    const credential = isToken ? (token?.credential ?? null) : users.credentialOf(name, mechanism);
    const salt = credential?.salt ?? hmacOf(mechanism, users.secret, name).subarray(0, NONCE_BYTES);
    const nonce = `${clientNonce}${users.random.bytes(NONCE_BYTES).toString('base64url')}`;
    const iterations = credential?.iterations ?? SCRAM_ITERATIONS_MIN;
    const first = `r=${nonce},s=${salt.toString('base64')},i=${iterations}`;
    const header = text.slice(0, text.length - bare!.length);
    asked = { name, header, bare: bare!, first, nonce, credential, token };
    return { kind: 'continue', bytes: Buffer.from(first) };
  };

  return {
    answer(message): SaslStep {
      const text = message.toString();
      if (asked === null) return begin(text);
      const { name, header, bare, first, nonce, credential, token } = asked;
      const fields = scramFields(text);
      const proofAt = text.lastIndexOf(',p=');
      const isBound = Buffer.from(fields.get('c') ?? '', 'base64').toString() === header;
      // librdkafka prepends its own nonce a second time, and Kafka accepts that.
      if (proofAt < 0 || !(fields.get('r') ?? '').endsWith(nonce) || !isBound) return malformed;
      if (credential === null) {
        return { kind: 'refused', cause: `${shownName(name)} has no credential for ${mechanism.mechanism}` };
      }
      const signed = authMessage(bare, first, text.slice(0, proofAt));
      const proof = Buffer.from(text.slice(proofAt + 3), 'base64');
      const signature = hmacOf(mechanism, credential.storedKey, signed);
      const isRight =
        proof.length === signature.length &&
        isSameSecret(hashed(mechanism, xored(proof, signature)), credential.storedKey);
      if (!isRight) return { kind: 'refused', cause: `wrong password for ${shownName(name)}` };
      const verifier = hmacOf(mechanism, credential.serverKey, signed).toString('base64');
      const bytes = Buffer.from(`v=${verifier}`);
      if (token === null) return { kind: 'done', bytes, name };
      return { kind: 'done', bytes, name: token.owner, isByToken: true, validUntilMs: token.validUntilMs };
    },
  };
}
