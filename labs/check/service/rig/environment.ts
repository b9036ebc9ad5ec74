/** Passes addresses to the user's commands, in environment variables and in place of `{NAME}`. */
import type { Settings } from '../settings.ts';

/** By placeholder: `bootstrap`, `port`, `http`, and the name of each dependency. */
export type Addresses = Readonly<Record<string, string>>;

/** Other text in braces stays, because commands contain JSON and shell syntax. */
export function substitute(text: string, addresses: Addresses): string {
  return text.replace(/(?<!\$)\{([\w.]+)\}/g, (whole, name: string) =>
    Object.hasOwn(addresses, name) ? addresses[name]! : whole,
  );
}

export function environmentOf({ env = {}, dependencies }: Settings, addresses: Addresses): NodeJS.ProcessEnv {
  const { bootstrap } = addresses;
  return {
    ...process.env,
    // Output that is still in a buffer would be lost with the process.
    PYTHONUNBUFFERED: '1',
    ...(bootstrap === undefined
      ? {}
      : { KAFKA_BOOTSTRAP_SERVERS: bootstrap, SPRING_KAFKA_BOOTSTRAP_SERVERS: bootstrap }),
    ...Object.fromEntries(dependencies.map(({ name }) => [name, addresses[name]])),
    ...Object.fromEntries(Object.entries(env).map(([name, value]) => [name, substitute(value, addresses)])),
  };
}

/** Whether the service is told a port to listen on. */
export function usesPort({ command, env = {} }: Settings): boolean {
  return [command, Object.values(env)].flat().some((text) => text.includes('{port}'));
}
