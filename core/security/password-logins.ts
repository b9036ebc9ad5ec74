import type { Random } from '../ports/random.ts';
import { hmacOf, isSameSecret } from './hmac.ts';
import { SaslError, type SaslExchange, type SaslLogin } from './sasl-login.ts';
import {
  authMessage,
  hashed,
  SCRAM_ITERATIONS_MIN,
  type ScramMechanism,
  saltedPasswordOf,
  scramFields,
  scramName,
  xored,
} from './scram.ts';

/**
 * The client side of the password mechanisms. PLAIN (RFC 4616) sends the password, and SCRAM proves knowledge of it.
 */
export interface Credentials {
  readonly username: string;
  readonly password: string;
}

export function plainLogin({ username, password }: Credentials): SaslLogin {
  const first = Buffer.from(`\0${username}\0${password}`);
  return { mechanism: 'PLAIN', begin: async () => ({ first, answer: () => null }) };
}

const NONCE_BYTES = 20;
/** Without channel binding. */
const HEADER = 'n,,';
/** A higher iteration count from the server would stall the client. */
const ITERATIONS_MAX = 1_000_000;

/** With `isToken`, the name and password are the id and HMAC of a delegation token. */
export function scramLogin(
  mechanism: ScramMechanism,
  { username, password }: Credentials,
  random: Random,
  isToken = false,
): SaslLogin {
  /** Cached per salt and iteration count, because it takes thousands of iterations. */
  let salted: { readonly from: string; readonly password: Buffer } | null = null;
  const saltedFor = (salt: string, iterations: number): Buffer => {
    const from = `${salt} ${iterations}`;
    if (salted?.from !== from) {
      salted = { from, password: saltedPasswordOf(mechanism, password, Buffer.from(salt, 'base64'), iterations) };
    }
    return salted.password;
  };
  return {
    mechanism: mechanism.mechanism,
    begin: async () => {
      const nonce = random.bytes(NONCE_BYTES).toString('base64url');
      const bare = `n=${scramName(username)},r=${nonce}${isToken ? ',tokenauth=true' : ''}`;
      let signature: Buffer | null = null;
      const prove = (serverFirst: string): Buffer => {
        const fields = scramFields(serverFirst);
        const [whole, salt, iterations] = [fields.get('r') ?? '', fields.get('s') ?? '', Number(fields.get('i'))];
        if (!whole.startsWith(nonce) || whole.length === nonce.length || salt === '') {
          throw new SaslError('the server sent an invalid SCRAM message');
        }
        if (!(iterations >= SCRAM_ITERATIONS_MIN && iterations <= ITERATIONS_MAX)) {
          throw new SaslError(`the server requested ${iterations} iterations; the minimum is ${SCRAM_ITERATIONS_MIN}`);
        }
        const finalBare = `c=${Buffer.from(HEADER).toString('base64')},r=${whole}`;
        const message = authMessage(bare, serverFirst, finalBare);
        const key = saltedFor(salt, iterations);
        const clientKey = hmacOf(mechanism, key, 'Client Key');
        const proof = xored(clientKey, hmacOf(mechanism, hashed(mechanism, clientKey), message));
        signature = hmacOf(mechanism, hmacOf(mechanism, key, 'Server Key'), message);
        return Buffer.from(`${finalBare},p=${proof.toString('base64')}`);
      };
      const exchange: SaslExchange = {
        first: Buffer.from(`${HEADER}${bare}`),
        answer: (challenge) => {
          const text = challenge.toString();
          if (signature === null) return prove(text);
          const fields = scramFields(text);
          if (fields.has('e')) throw new SaslError(`the server rejected the authentication: ${fields.get('e')}`);
          if (!isSameSecret(signature, Buffer.from(fields.get('v') ?? '', 'base64'))) {
            throw new SaslError('the server signature is invalid: the server does not have this credential');
          }
          return null;
        },
      };
      return exchange;
    },
  };
}
