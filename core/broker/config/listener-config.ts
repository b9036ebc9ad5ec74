import { type EndPoint, isWildcard, parseEndPoint, parseProtocolMap } from './listeners.ts';
import { controllerNamesOf } from './quorum-config.ts';
import { protocolOf, SECURITY_PROTOCOLS } from './security-settings.ts';
import type { ConfigValues } from './values.ts';

/** Parses `listeners`, `advertised.listeners` and related settings. See `quorum-config.ts` for controller listeners. */
interface ParsedListeners {
  readonly endPoints: EndPoint[];
  readonly advertised: Map<string, EndPoint>;
}

/** As in Kafka, this address cannot be advertised. */
const META_ADDRESS = '0.0.0.0';

export function parseListeners(config: ConfigValues, errors: string[], warnings: string[]): ParsedListeners {
  const endPoints = endPointsOf(config, errors);
  if (endPoints.length === 0 && config.isBroker && errors.length === 0) {
    errors.push(
      `Invalid value ${config.text('listeners')} for configuration listeners: at least one client listener is required`,
    );
  }
  const interBroker = config.text('inter.broker.listener.name')?.toUpperCase();
  if (config.isBroker && interBroker !== undefined && !endPoints.some((each) => each.name === interBroker)) {
    errors.push(
      `Invalid value ${interBroker} for configuration inter.broker.listener.name: expected one of ${endPoints.map((each) => each.name).join(', ')}`,
    );
  }
  const advertised = advertisedOf(config, endPoints, errors, warnings);
  for (const { name, host } of endPoints) {
    if (advertised.has(name)) continue;
    if (host === META_ADDRESS) {
      errors.push(
        `Invalid value ${config.text('listeners')} for configuration listeners: clients cannot connect to ${META_ADDRESS}. Set advertised.listeners for ${name}, for example ${name}://localhost:9092`,
      );
    } else if (isWildcard(host)) {
      warnings.push(
        `listener ${name} binds to all interfaces and advertised.listeners is not set: advertising localhost`,
      );
    }
  }
  return { endPoints, advertised };
}

/**
 * The listener named by inter.broker.listener.name. Otherwise Kafka uses the one that is named like
 * security.inter.broker.protocol, which defaults to PLAINTEXT. Where Kafka would not start because there is none, this
 * is the first listener with the configured protocol, or else the first.
 */
export function interBrokerListenerOf(
  config: ConfigValues,
  endPoints: readonly EndPoint[] = endPointsOf(config, []),
): string {
  const named = config.text('inter.broker.listener.name');
  if (named !== null) return named.toUpperCase();
  const protocol = config.given.get('security.inter.broker.protocol')?.trim();
  const candidates = endPoints.filter(({ name }) => protocol === undefined || protocolOf(config, name) === protocol);
  const found = candidates.find(({ name }) => name === (protocol ?? 'PLAINTEXT')) ?? candidates[0] ?? endPoints[0];
  return found?.name ?? 'PLAINTEXT';
}

function endPointsOf(config: ConfigValues, errors: string[]): EndPoint[] {
  const protocols = parseProtocolMap(config.text('listener.security.protocol.map') ?? '');
  const controllerNames = controllerNamesOf(config);
  const endPoints: EndPoint[] = [];
  const ports = new Map<number, EndPoint[]>();
  const refuse = (text: string, why: string): void => {
    errors.push(`Invalid value ${text} for configuration listeners: ${why}`);
  };
  for (const text of config.list('listeners')) {
    const endPoint = parseEndPoint(text);
    if (endPoint === null) {
      refuse(text, 'expected NAME://HOST:PORT');
      continue;
    }
    const samePort = ports.get(endPoint.port) ?? [];
    if (endPoint.port !== 0 && samePort.some((each) => isSameStack(each, endPoint))) {
      refuse(text, `the port is already used by ${samePort[0]!.name}`);
    }
    ports.set(endPoint.port, [...samePort, endPoint]);
    if (controllerNames.has(endPoint.name)) continue;
    const protocol = protocolOf(config, endPoint.name);
    if (!protocols.has(endPoint.name)) refuse(text, `${endPoint.name} is not in listener.security.protocol.map`);
    else if (protocol === null) {
      const named = protocols.get(endPoint.name);
      refuse(text, `unknown security protocol ${named}; expected one of ${SECURITY_PROTOCOLS.join(', ')}`);
    } else if (endPoints.some((each) => each.name === endPoint.name))
      refuse(text, `duplicate listener name ${endPoint.name}`);
    else endPoints.push(endPoint);
  }
  return endPoints;
}

/** As in Kafka, only an IPv4 and an IPv6 address can share a port. */
function isSameStack(a: EndPoint, b: EndPoint): boolean {
  const isIp = ({ host }: EndPoint): boolean => /^[\d.]+$/.test(host) || host.includes(':');
  return !isIp(a) || !isIp(b) || a.host.includes(':') === b.host.includes(':');
}

function advertisedOf(
  config: ConfigValues,
  endPoints: readonly EndPoint[],
  errors: string[],
  warnings: string[],
): Map<string, EndPoint> {
  const controllerNames = controllerNamesOf(config);
  const advertised = new Map<string, EndPoint>();
  for (const text of config.list('advertised.listeners')) {
    const endPoint = parseEndPoint(text);
    if (endPoint === null || (endPoint.host !== '' && isWildcard(endPoint.host))) {
      errors.push(`Invalid value ${text} for configuration advertised.listeners: expected NAME://HOST:PORT`);
    } else if (endPoints.some((each) => each.name === endPoint.name)) {
      if (endPoint.host === '')
        warnings.push(`advertised listener ${endPoint.name} has no host: advertising localhost`);
      advertised.set(endPoint.name, { ...endPoint, host: endPoint.host || 'localhost' });
    } else if (!controllerNames.has(endPoint.name)) {
      errors.push(`Invalid value ${text} for configuration advertised.listeners: ${endPoint.name} is not in listeners`);
    }
  }
  return advertised;
}
