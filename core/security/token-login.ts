import { SaslError, type SaslExchange, type SaslLogin } from './sasl-login.ts';

/** The client side of OAUTHBEARER (RFC 7628). `token` is called for each authentication, because tokens expire. */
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
        // A non-empty challenge is a JSON error. The client must acknowledge it before the server fails the
        // authentication.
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

/** Creates an unsecured token, for test clusters that accept them. */
export function unsecuredToken(claims: Readonly<Record<string, unknown>>): string {
  return `${part({ alg: 'none' })}.${part(claims)}.`;
}

/** Extracts the token from a token endpoint's response. */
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
