/** The passwords that a check knows of. They are masked wherever a service or a command repeats them. */
import { parseDependency } from '../dependency-address.ts';
import type { Settings } from './setup.ts';

const SECRET_VARIABLE = /passw(or)?d|secret|token|_pwd$|_pass$|api_?key/i;
/** A shorter value would mask unrelated text. */
const CHARACTERS_MIN = 4;

export function secretsOf({
  dependencies,
  readers = {},
  services,
  readerEnv = {},
  secrets = [],
  rabbitmq,
}: Settings): string[] {
  const addresses = [...dependencies, ...Object.entries(readers).map(([name, text]) => parseDependency(name, text))];
  const variables = [process.env, readerEnv, ...services.map(({ env }) => env)].flatMap((env) => Object.entries(env));
  return [
    ...(rabbitmq?.address ? [rabbitmq.address.password, encodeURIComponent(rabbitmq.address.password)] : []),
    ...addresses.flatMap((address) => address.secrets),
    ...variables.flatMap(([name, value = '']) => (SECRET_VARIABLE.test(name) || secrets.includes(name) ? value : [])),
  ].filter((secret) => secret.length >= CHARACTERS_MIN && !/^(true|false|null|\d{1,5})$/i.test(secret));
}
