import { SaslError, type SaslExchange, type SaslLogin } from './sasl-login.ts';

/** OAUTHBEARER (RFC 7628): a token says who somebody is. `token` is asked for each time, since tokens end. */
const SEPARATOR = '\x01';

export function tokenLogin(
  token: () => Promise<string>,
  extensions: Readonly<Record<string, string>> = {},
  onRejected: (token: string) => void = () => {},
): SaslLogin {
  return {
    mechanism: 'OAUTHBEARER',
    begin: async (): Promise<SaslExchange> => {
      const value = await token();
      const pairs = Object.entries({ auth: `Bearer ${value}`, ...extensions });
      const first = `n,,${SEPARATOR}${pairs.map(([name, value]) => `${name}=${value}${SEPARATOR}`).join('')}${SEPARATOR}`;
      return {
        first: Buffer.from(first),
        // What is no success is a reason as JSON; the server wants it acknowledged before it says that it refuses.
        answer: (challenge) => {
          if (challenge.length === 0) return null;
          onRejected(value);
          return Buffer.from(SEPARATOR);
        },
      };
    },
  };
}

const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');

/** A token that nobody signed, for brokers that take such ones: clusters for trying things out. */
export function unsecuredToken(claims: Readonly<Record<string, unknown>>): string {
  return `${part({ alg: 'none' })}.${part(claims)}.`;
}

/** What a place that makes tokens answered. */
export function accessTokenOf(answer: string): string {
  let token: unknown;
  try {
    const fields = JSON.parse(answer) as { access_token?: unknown; id_token?: unknown };
    // Google responds to the JWT bearer grant with an id_token.
    token = fields.access_token || fields.id_token;
  } catch {
    throw new SaslError('the token endpoint did not respond with JSON');
  }
  if (typeof token !== 'string' || token === '') throw new SaslError('the token endpoint returned no access_token');
  return token;
}
