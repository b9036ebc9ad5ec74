/** Passes addresses to the user's commands, in environment variables and in place of `{NAME}`. */
import type { Dependency } from '../stores/address.ts';
import type { Service, Settings } from './setup.ts';

/** By placeholder: the broker's, `port`, `dir`, `closed`, `http`, `smtp`, `registry`, and the name of each dependency. */
export type Addresses = Readonly<Record<string, string>>;

/** As in `spring-boot:run`. It halves the CPU time of a start, and an instance rarely lives long enough to need C2. */
export const QUICK_JVM_START = '-XX:TieredStopAtLevel=1';

type Program = Pick<Service, 'command' | 'templates'> & { readonly env?: Service['env'] };

/** For text that no shell reads. Other text in braces stays, such as JSON. */
export function substitute(text: string, addresses: Addresses): string {
  return text.replace(/(?<!\$)\{([\w.]+)\}/g, (whole, name: string) =>
    Object.hasOwn(addresses, name) ? addresses[name]! : whole,
  );
}

/** `{NAME}`, `{NAME.host}` and `{NAME.port}`. Without `ports`, they lead to the dependency itself. */
export function addressesOf(dependency: Dependency, ports?: readonly number[]): Addresses {
  const { name, text, address } = dependency;
  return {
    [name]: ports === undefined ? text : dependency.withPorts([...ports]),
    [`${name}.host`]: ports === undefined ? address.host : '127.0.0.1',
    [`${name}.port`]: String(ports?.[0] ?? address.port),
  };
}

/** The same three for one of mqlab's own servers, from its `HOST:PORT` or its URL. */
export function placeholdersOf(name: string, address: string): Addresses {
  const [, host, port] = /([^/@]+):(\d+)\/?$/.exec(address)!;
  return { [name]: address, [`${name}.host`]: host!, [`${name}.port`]: port! };
}

export function environmentOf(
  settings: Settings,
  addresses: Addresses,
  service?: Service,
  inherited = process.env,
): NodeJS.ProcessEnv {
  const { placeholder, variables } = settings.brokerDefinition.address;
  const env = service?.env ?? settings.env ?? {};
  const isOwnVariable = (name: string): boolean =>
    name in inherited || (settings.configured ?? []).some((each) => each.name === name);
  const exported = settings.dependencies.filter(
    ({ name }) => service === undefined || isOwnVariable(name) || !isNamedAfterHost(name, env),
  );
  return {
    ...inherited,
    // Output that is still in a buffer would be lost with the process.
    PYTHONUNBUFFERED: '1',
    ...(service !== undefined && { JAVA_TOOL_OPTIONS: inherited.JAVA_TOOL_OPTIONS ?? QUICK_JVM_START }),
    ...Object.fromEntries(placeholder in addresses ? variables.map((name) => [name, addresses[placeholder]]) : []),
    ...Object.fromEntries(exported.map(({ name }) => [name, addresses[name]])),
    ...Object.fromEntries(Object.entries(env).map(([name, value]) => [name, substitute(value, addresses)])),
  };
}

/**
 * Whether a dependency has its name from the variable with its host, as `DB` has from `DB_HOST`. The service does not
 * expect a variable `DB`, and a library such as Viper would take it for the whole section `db.*`.
 */
function isNamedAfterHost(name: string, env: Service['env']): boolean {
  const stem = name.replace(/(?<=.)(_SERVER|_?DEPENDENCY(_\d+)?)$/, '');
  return Object.entries(env).some(
    ([variable, value]) =>
      (value.includes(`{${name}.host}`) || value.includes(`_${name}.host}`)) && variable.includes(stem),
  );
}

/** Whether a program is given the value of a placeholder. */
export function uses(placeholder: string, { command, env = {}, templates = {} }: Program): boolean {
  return [command, Object.values(env), Object.values(templates)]
    .flat()
    .some((text) => ['', '.host', '.port'].some((part) => text.includes(`{${placeholder}${part}}`)));
}

/** Whether the service is told a port to listen on. */
export function usesPort(program: Program): boolean {
  return uses('port', program);
}
