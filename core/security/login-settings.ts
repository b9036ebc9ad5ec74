import { type JaasConfig, parseJaas } from './jaas.ts';
import { jaasProblem, moduleName } from './jaas-options.ts';
import { oauthLogin } from './oauth-login.ts';
import { type Credentials, plainLogin, scramLogin } from './password-logins.ts';
import type { LoginPorts, ParsedLogin } from './sasl-login.ts';
import { SCRAM } from './scram.ts';
import { knownUnsupported } from './setting-support.ts';
import type { SettingsLookup } from './tls-settings.ts';

/**
 * Parses the `sasl.*` settings of a client, or of a node that connects to another: the mechanism and the credentials.
 *
 * Invariant: an error names the setting and what is allowed, and never a value that may be a secret.
 */
export const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const;
export type Mechanism = (typeof MECHANISMS)[number];

const JAAS = 'sasl.jaas.config';

export function isMechanism(name: string): name is Mechanism {
  return (MECHANISMS as readonly string[]).includes(name);
}

/** Why a `sasl.jaas.config` cannot be used for the mechanism, or null. */
export const moduleProblem: (mechanism: Mechanism, jaas: JaasConfig) => string | null = jaasProblem;

/** Why a mechanism is rejected. */
export function unsupportedMechanism(name: string): string {
  return `${knownUnsupported(name) ?? `${name} is not supported`}. The mechanism must be one of ${MECHANISMS.join(', ')}`;
}

/** `ports` are used at the first authentication. `defaults` are JAAS options that the entry itself may override. */
export function loginOf(
  text: SettingsLookup,
  mechanism: string,
  ports: LoginPorts,
  defaults: ReadonlyMap<string, string> = new Map(),
): ParsedLogin {
  const refuse = (setting: string, problem: string): ParsedLogin => ({ ok: false, setting, problem });
  if (!isMechanism(mechanism)) return refuse('sasl.mechanism', unsupportedMechanism(mechanism));
  const jaasText = text(JAAS);
  const jaas = jaasText === null || jaasText.trim() === '' ? null : parseJaas(jaasText);
  if (jaas?.ok === false) return refuse(JAAS, jaas.problem);
  const config = jaas?.config ?? null;
  const problem = config === null ? null : moduleProblem(mechanism, config);
  if (problem !== null) return refuse(JAAS, problem);
  const option = (name: string): string | null => config?.options.get(name) ?? null;
  if (mechanism === 'OAUTHBEARER') return oauthLogin(text, new Map([...defaults, ...(config?.options ?? [])]), ports);
  const username = option('username') ?? text('sasl.username');
  const password = option('password') ?? text('sasl.password');
  if (username === null || password === null) {
    return refuse(JAAS, `${mechanism} needs ${moduleName(mechanism)} required username="…" password="…";`);
  }
  const credentials: Credentials = { username, password };
  if (mechanism === 'PLAIN') return { ok: true, login: plainLogin(credentials) };
  const scram = SCRAM.find((each) => each.mechanism === mechanism)!;
  return {
    ok: true,
    login: scramLogin(scram, credentials, ports.random, option('tokenauth')?.toLowerCase() === 'true'),
  };
}
