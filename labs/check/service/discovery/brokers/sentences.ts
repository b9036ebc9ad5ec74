/** Words what the gate has found. A sentence names a setting and its origin, and never its value. */
import { type BrokerName, RABBITMQ } from '../../broker-terms.ts';
import { DEFAULT_PORTS, isLocalHost } from './known.ts';
import { CLOSED, PROXIES } from './mentions.ts';
import type { Redirect } from './redirects.ts';
import { type Candidate, COMMAND } from './sources.ts';

const GIVEN = '--env or "env"';

/** @param group Redirects with the same origin and the same target. */
export function redirectedLine(group: readonly Redirect[], isGiven: boolean, own: string): string {
  const { broker, value = '', setting } = group[0]!;
  const names = [...new Set(group.map((each) => each.setting.name))].join(', ');
  const subject = `An address of ${broker} in ${names} (${isGiven ? GIVEN : setting.origin}).`;
  if (!value.includes(`{${CLOSED}`)) return `${subject} The service gets the proxy's in its place.`;
  return `${subject} The service gets a closed port in its place.${broker === own ? '' : ` To check it on ${broker}, ${switchTo(broker)}.`}`;
}

export function givenProblem({ setting: { name }, broker }: Redirect, own: BrokerName): string {
  const clear = `--env ${name}= or --env ${name}={${CLOSED}}`;
  return broker === own
    ? `${name} in ${GIVEN} is the HTTP API of ${broker}, which has no proxy. Use ${clear}.`
    : `${name} in ${GIVEN} is an address of ${broker}, but this check uses ${own}. Either ${switchTo(broker)}, or use ${clear}.`;
}

export function dependencyProblem(name: string, broker: BrokerName, own: string): string {
  const fix =
    broker === own
      ? `Replace it with --env ${name}={${PROXIES[own]}}`
      : `Remove it. Then ${switchTo(broker)} and --env ${name}={${PROXIES[broker]}}, or add --env ${name}={${CLOSED}}`;
  return `--dependency ${name} is an address of ${broker}, and a broker cannot be a dependency. ${fix}.`;
}

export function portProblem(host: string, port: string, own: BrokerName): string {
  return (
    `${host} has no port, and a server listens on ${own}'s default port ${DEFAULT_PORTS[own]}. ` +
    `If the service reads ${port}, add --env ${port}={${PROXIES[own]}.port}. If it does not use ${host}, add --env ${host}=. ` +
    `Otherwise stop that server, and add --port ${DEFAULT_PORTS[own]}.`
  );
}

/** For an address that is left after the overrides. */
export function fixedProblem({ setting, broker, value, addresses }: Redirect, own: BrokerName): string {
  const { name, origin, isFixed, isUncertain }: Candidate = setting;
  const proxy = broker === own ? PROXIES[own] : CLOSED;
  const other = broker === own ? '' : ` To check the service on ${broker}, ${switchTo(broker)}.`;
  if (value === undefined) {
    const fix = isFixed ? 'Write' : `Add --env ${name}=, or set it with`;
    return `${name} in ${origin} has a port of ${broker}, and mqlab cannot tell its host. ${fix} {${proxy}.host} and {${proxy}.port} in their place.${other}`;
  }
  const placeholder = /^\{[\w.]+\}$/.test(value) ? value : `{${proxy}}`;
  const [first] = addresses;
  const port =
    broker === own && first !== undefined && isLocalHost(first.host)
      ? ` If no server needs that port, --port ${first.port} serves localhost:${first.port}.`
      : '';
  let fix = `Remove it there, and add --env ${name}=${placeholder}.`;
  if (
    [COMMAND, '--send'].includes(origin) ||
    /^the template | in /.test(origin) ||
    origin === 'SPRING_APPLICATION_JSON'
  )
    fix = `Write ${placeholder} there.`;
  if (isUncertain) fix = `Write ${placeholder} in a copy of that file, and pass the copy with --template.`;
  return `${name} in ${origin} is an address of ${broker}, and no variable is certain to override it. ${fix}${port}${other}`;
}

function switchTo(broker: BrokerName): string {
  return broker === RABBITMQ ? 'add --broker rabbitmq' : 'use --broker kafka';
}
