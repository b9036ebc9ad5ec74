/**
 * Settings that Kafka 4 removed, mapped to their replacements. They are ignored with a warning, so that an old
 * server.properties still works.
 */
const DROPPED: ReadonlyMap<string, string | null> = new Map([
  ['advertised.host.name', 'advertised.listeners'],
  ['advertised.port', 'advertised.listeners'],
  ['broker.id.generation.enable', 'node.id'],
  ['control.plane.listener.name', null],
  ['controlled.shutdown.max.retries', null],
  ['controlled.shutdown.retry.backoff.ms', null],
  ['controller.message.queue.size', null],
  ['delegation.token.master.key', 'delegation.token.secret.key'],
  ['eligible.leader.replicas.enable', null],
  ['group.coordinator.new.enable', null],
  ['group.share.enable', null],
  ['group.share.max.groups', null],
  ['host.name', 'listeners'],
  ['inter.broker.protocol.version', null],
  ['leader.imbalance.per.broker.percentage', null],
  ['log.message.downconversion.enable', null],
  ['log.message.format.version', null],
  ['log.message.timestamp.difference.max.ms', 'log.message.timestamp.before.max.ms'],
  ['metadata.log.segment.min.bytes', null],
  ['offsets.commit.required.acks', null],
  ['port', 'listeners'],
  ['quota.consumer.default', null],
  ['quota.producer.default', null],
  ['replica.lag.max.messages', 'replica.lag.time.max.ms'],
  ['reserved.broker.max.id', null],
]);
const DROPPED_PREFIXES: readonly string[] = ['password.encoder.', 'zookeeper.'];

/** Returns the warning for a removed setting, or null for any other name. */
export function droppedWarning(name: string): string | null {
  const isDropped = DROPPED.has(name) || DROPPED_PREFIXES.some((prefix) => name.startsWith(prefix));
  if (!isDropped) return null;
  const successor = DROPPED.get(name);
  return `${name} is ignored: it was removed in Kafka 4${successor ? `; see ${successor}` : ''}`;
}

const AUTHORIZER = 'authorizer.class.name';
const ZOOKEEPER_AUTHORIZERS = ['kafka.security.authorizer.AclAuthorizer', 'kafka.security.auth.SimpleAclAuthorizer'];
const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';

/** Replaces an authorizer that Kafka 4 removed with its successor, which evaluates ACLs in the same way. */
export function withSuccessors(given: ReadonlyMap<string, string>, warnings: string[]): ReadonlyMap<string, string> {
  const named = given.get(AUTHORIZER)?.trim() ?? '';
  if (!ZOOKEEPER_AUTHORIZERS.includes(named)) return given;
  warnings.push(`${named} was removed in Kafka 4: using ${STANDARD_AUTHORIZER}. ACLs in ZooKeeper are not read`);
  return new Map([...given, [AUTHORIZER, STANDARD_AUTHORIZER]]);
}
