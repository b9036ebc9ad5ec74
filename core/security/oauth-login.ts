/** The client side of OAUTHBEARER from its settings: where tokens come from, and which SASL extensions are sent. */
import type { LoginPorts, ParsedLogin } from './sasl-login.ts';
import { isKafkaClass, UNSECURED_LOGIN_CLASS } from './setting-support.ts';
import type { SettingsLookup } from './tls-settings.ts';
import { TokenCache } from './token-cache.ts';
import { tokenLogin, unsecuredToken } from './token-login.ts';
import { TOKEN_ENDPOINT, tokenRetriever } from './token-retriever.ts';

type Options = ReadonlyMap<string, string>;

const JAAS = 'sasl.jaas.config';
const UNSECURED = 'unsecuredLogin';
const UNSECURED_LIFETIME_S = 3600;

export function oauthLogin(settings: SettingsLookup, options: Options, ports: LoginPorts): ParsedLogin {
  const text: SettingsLookup = (name) => settings(name)?.trim() || null;
  const handler = text('sasl.login.callback.handler.class');
  const isUnsecured = handler === null ? text(TOKEN_ENDPOINT) === null : isKafkaClass(handler, UNSECURED_LOGIN_CLASS);
  const extensions = { ...withPrefix(options, 'extension_'), ...withPrefix(options, `${UNSECURED}Extension_`) };
  // The grammar of RFC 7628, section 3.1.
  const isValid = ([name, value]: [string, string]): boolean =>
    /^[A-Za-z]+$/.test(name) && name !== 'auth' && /^[\x21-\x7e \t\r\n]+$/.test(value);
  if (!Object.entries(extensions).every(isValid)) {
    const problem = 'a SASL extension needs a name of letters other than auth, and a value of printable ASCII';
    return { ok: false, setting: JAAS, problem };
  }
  if (isUnsecured) return unsecuredLogin(options, extensions, ports);
  // An empty ssl.endpoint.identification.algorithm has a meaning.
  const option: SettingsLookup = (name) =>
    (name.startsWith('ssl.') ? options.get(name) : options.get(name)?.trim() || null) ?? null;
  const retrieve = tokenRetriever(text, option, ports);
  if (typeof retrieve !== 'function') return { ok: false, ...retrieve };
  const cache = new TokenCache(ports, text, retrieve);
  return {
    ok: true,
    login: tokenLogin(
      () => cache.token(),
      extensions,
      (token) => cache.discard(token),
    ),
  };
}

function withPrefix<T = string>(
  options: Options,
  prefix: string,
  parse = (value: string) => value as T,
): Record<string, T> {
  const found = [...options].filter(([name]) => name.startsWith(prefix));
  return Object.fromEntries(found.map(([name, value]) => [name.slice(prefix.length), parse(value)]));
}

function unsecuredLogin(options: Options, extensions: Record<string, string>, ports: LoginPorts): ParsedLogin {
  const claims: Record<string, unknown> = {
    ...withPrefix(options, `${UNSECURED}StringClaim_`),
    ...withPrefix(options, `${UNSECURED}NumberClaim_`, Number),
    // The first character is the delimiter.
    ...withPrefix(options, `${UNSECURED}ListClaim_`, (value) =>
      value.length < 2 ? [] : value.slice(1).split(value[0]!),
    ),
  };
  const principalClaim = options.get(`${UNSECURED}PrincipalClaimName`)?.trim() || 'sub';
  if (typeof claims[principalClaim] !== 'string') {
    const option = `${UNSECURED}StringClaim_${principalClaim}="NAME"`;
    const problem = `OAUTHBEARER needs ${TOKEN_ENDPOINT}, or ${option} in ${JAAS} for unsecured tokens`;
    return { ok: false, setting: TOKEN_ENDPOINT, problem };
  }
  if ('iat' in claims || 'exp' in claims || Object.values(claims).some(Number.isNaN)) {
    return { ok: false, setting: JAAS, problem: 'a number claim must be a number, and iat and exp cannot be set' };
  }
  const lifetimeS = Number(options.get(`${UNSECURED}LifetimeSeconds`) ?? UNSECURED_LIFETIME_S);
  const token = async (): Promise<string> => {
    const nowS = Math.floor(ports.clock.now() / 1000);
    return unsecuredToken({ ...claims, iat: nowS, exp: nowS + lifetimeS });
  };
  return { ok: true, login: tokenLogin(token, extensions) };
}
