/**
 * Retrieves access tokens as Kafka's JwtRetriever classes do: from a file, with the client credentials grant (client
 * secret or client assertion), or with the JWT bearer grant (KIP-768, KIP-1139, KIP-1258).
 */
import { type Environment, requireEnvironment } from '../ports/environment.ts';
import { type EndpointRequest, endpointProblem, fetchText, isFileUrl } from './http.ts';
import { type LoginPorts, SaslError } from './sasl-login.ts';
import {
  FILE_RETRIEVER_CLASS,
  isKafkaClass,
  JWT_BEARER_RETRIEVER_CLASS,
  type SettingProblem,
} from './setting-support.ts';
import { type SettingsLookup, tlsSettingsOf } from './tls-settings.ts';
import type { AccessToken } from './token-cache.ts';
import { accessTokenOf } from './token-login.ts';

export const TOKEN_ENDPOINT = 'sasl.oauthbearer.token.endpoint.url';
const CLIENT_ID = 'sasl.oauthbearer.client.credentials.client.id';
const CLIENT_SECRET = 'sasl.oauthbearer.client.credentials.client.secret';
const RETRIEVER = 'sasl.oauthbearer.jwt.retriever.class';
const ASSERTION = 'sasl.oauthbearer.assertion.';
const JWT_BEARER_GRANT = 'urn:ietf:params:oauth:grant-type:jwt-bearer';
const JWT_ASSERTION_TYPE = 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer';
const TIMEOUT_MS = 10_000;

type Retriever = () => Promise<AccessToken>;
type Grant = () => Promise<Pick<EndpointRequest, 'form' | 'headers'>>;

/** `option` looks up the JAAS options. Both lookups return null for an empty value. */
export function tokenRetriever(
  text: SettingsLookup,
  option: SettingsLookup,
  ports: LoginPorts,
): Retriever | SettingProblem {
  const url = text(TOKEN_ENDPOINT) ?? '';
  const problem = endpointProblem(url);
  if (problem !== null) return { setting: TOKEN_ENDPOINT, problem };
  if (isFileUrl(url)) {
    // The file is read for every connection, because another process replaces it.
    return async () => ({ value: readSecret(ports, TOKEN_ENDPOINT, new URL(url)), expiresMs: null });
  }
  if (isKafkaClass(text(RETRIEVER) ?? '', FILE_RETRIEVER_CLASS)) {
    return { setting: TOKEN_ENDPOINT, problem: 'FileJwtRetriever needs a file URL' };
  }
  const grant = grantOf(text, option, ports);
  if (typeof grant !== 'function') return grant;
  const timeouts = {
    connectTimeoutMs: Number(text('sasl.login.connect.timeout.ms')) || TIMEOUT_MS,
    timeoutMs: Number(text('sasl.login.read.timeout.ms')) || TIMEOUT_MS,
  };
  // As in Kafka, the stores for the brokers do not apply to the identity provider.
  const tls = tlsSettingsOf(option);
  return async () => {
    const response = await fetchText(ports, { url, tls, ...timeouts, ...(await grant()) });
    const value = accessTokenOf(response);
    const lifetimeS = Number((JSON.parse(response) as { expires_in?: unknown }).expires_in);
    const expiresMs = Math.min(await expiryOf(value), lifetimeS > 0 ? ports.clock.now() + lifetimeS * 1000 : Infinity);
    return { value, expiresMs: Number.isFinite(expiresMs) ? expiresMs : null };
  };
}

async function expiryOf(token: string): Promise<number> {
  const { decodeJwt } = await import('jose/jwt/decode');
  try {
    return Number(decodeJwt(token).exp ?? Infinity) * 1000;
  } catch {
    return Infinity; // An opaque token.
  }
}

function grantOf(text: SettingsLookup, option: SettingsLookup, ports: LoginPorts): Grant | SettingProblem {
  const clientId = text(CLIENT_ID) ?? option('clientId');
  const scope = text('sasl.oauthbearer.scope') ?? option('scope');
  const scoped: Record<string, string> = scope === null ? {} : { scope };
  const isJwtBearer = isKafkaClass(text(RETRIEVER) ?? '', JWT_BEARER_RETRIEVER_CLASS);
  const [file, keyFile] = [text(`${ASSERTION}file`), text(`${ASSERTION}private.key.file`)];
  if (isJwtBearer || (file ?? keyFile ?? text(`${ASSERTION}claim.iss`)) !== null) {
    if (file === null && keyFile === null) {
      return {
        setting: `${ASSERTION}private.key.file`,
        problem: `it is required for an assertion, unless ${ASSERTION}file is set`,
      };
    }
    return async () => {
      const assertion = file === null ? await signAssertion(text, ports) : readSecret(ports, `${ASSERTION}file`, file);
      if (isJwtBearer) return { form: { grant_type: JWT_BEARER_GRANT, assertion, ...scoped } };
      const client = { client_assertion_type: JWT_ASSERTION_TYPE, client_assertion: assertion };
      const id: Record<string, string> = clientId === null ? {} : { client_id: clientId };
      return { form: { grant_type: 'client_credentials', ...client, ...id, ...scoped } };
    };
  }
  const secret = text(CLIENT_SECRET) ?? option('clientSecret');
  if (clientId === null || secret === null) {
    return { setting: clientId === null ? CLIENT_ID : CLIENT_SECRET, problem: 'it is required for the token endpoint' };
  }
  const isEncoded = text('sasl.oauthbearer.header.urlencode')?.toLowerCase() === 'true';
  const encode = (value: string): string =>
    isEncoded ? new URLSearchParams({ '': value }).toString().slice(1) : value;
  const Authorization = `Basic ${Buffer.from(`${encode(clientId)}:${encode(secret)}`).toString('base64')}`;
  return async () => ({ form: { grant_type: 'client_credentials', ...scoped }, headers: { Authorization } });
}

const environmentOf = (ports: LoginPorts): Environment => requireEnvironment(ports.environment, 'reading a file');

function readSecret(ports: LoginPorts, setting: string, location: string | URL): string {
  try {
    const secret = environmentOf(ports).readText(location).trim();
    if (secret === '') throw new Error(`${location} is empty`);
    return secret;
  } catch (error) {
    throw new SaslError(`${setting}: ${(error as Error).message}`);
  }
}

/** The template file overrides the claims from the settings, and the times override both. */
async function signAssertion(text: SettingsLookup, ports: LoginPorts): Promise<string> {
  const setting = (name: string): string | null => text(`${ASSERTION}${name}`);
  const read = (name: string): string => readSecret(ports, `${ASSERTION}${name}`, setting(name)!);
  const [{ SignJWT }, { importPKCS8 }] = await Promise.all([import('jose/jwt/sign'), import('jose/key/import')]);
  const alg = (setting('algorithm') ?? 'RS256').toUpperCase();
  const nowS = Math.floor(ports.clock.now() / 1000);
  const claims = ['iss', 'sub', 'aud'].map((name) => [name, setting(`claim.${name}`) ?? undefined]);
  try {
    const template: { header?: object; payload?: object } =
      setting('template.file') === null ? {} : JSON.parse(read('template.file'));
    const pem = await environmentOf(ports).decryptKey(read('private.key.file'), setting('private.key.passphrase'));
    return await new SignJWT({
      ...Object.fromEntries(claims),
      ...template.payload,
      iat: nowS,
      exp: nowS + Number(setting('claim.exp.seconds') ?? 300),
      nbf: nowS - Number(setting('claim.nbf.seconds') ?? 60),
      ...(setting('claim.jti.include')?.toLowerCase() === 'true' ? { jti: ports.random.uuid().toString('hex') } : {}),
    })
      .setProtectedHeader({ ...template.header, alg, typ: 'JWT' })
      .sign(await importPKCS8(pem, alg));
  } catch (error) {
    throw new SaslError(`cannot create the ${alg} assertion from ${ASSERTION}*: ${(error as Error).message}`);
  }
}
