import { checkTopicConfigs, TOPIC_CONFIGS } from '../../log/log-config.ts';
import { checkNodeSecurity, type NodeConfig } from './node-login.ts';
import { checkQuorum } from './quorum-config.ts';
import { checkProtocols } from './security-audit.ts';
import { checkSecurity } from './security-settings.ts';
import type { ConfigValues } from './values.ts';

/** Applies Kafka's cross-setting rules. See also `quorum-config.ts` and `listener-config.ts`. */
export function checkRules(config: NodeConfig, errors: string[], warnings: string[]): void {
  checkIds(config, errors);
  checkReplicaTimes(config, errors, warnings);
  checkConnections(config, errors);
  checkCleaner(config, errors);
  checkCordonedDirs(config, errors);
  checkQuorum(config, errors);
  checkSecurity(config, errors);
  checkProtocols(config, errors, warnings);
  checkNodeSecurity(config, errors);
  checkGroupLimits(config, errors);
  checkRebalanceProtocols(config, errors);
  if (config.logDirs.length === 0)
    errors.push("Invalid value '' for configuration log.dirs: at least one directory is required");
  checkAuthorizer(config, warnings);
  checkRetentionTime(config, errors);
  for (const [name, text] of config.given) {
    const problem = topicLimitProblem(name, text);
    if (problem !== null) errors.push(problem);
  }
}

/** Warns about ACL settings that have no effect. */
function checkAuthorizer(config: ConfigValues, warnings: string[]): void {
  if (config.text('authorizer.class.name') !== '') return;
  for (const name of ['super.users', 'allow.everyone.if.no.acl.found']) {
    if (config.given.has(name)) warnings.push(`${name} has no effect without authorizer.class.name`);
  }
}

/**
 * Returns why the value is invalid for the topic setting that inherits it. Null if it is valid or has a different unit.
 */
function topicLimitProblem(name: string, text: string): string | null {
  for (const definition of TOPIC_CONFIGS.values()) {
    const isSame = definition.brokerSynonyms.some((each) => each.name === name && each.factor === undefined);
    if (!isSame) continue;
    const problem = checkTopicConfigs(new Map([[definition.name, text]]));
    if (problem !== null) return problem.replace(definition.name, name);
  }
  return null;
}

/**
 * As in Kafka, retention must be at least 1, or negative for no limit. 0 would delete every record. The first
 * configured synonym applies.
 */
function checkRetentionTime(config: ConfigValues, errors: string[]): void {
  const names = ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'];
  const name = names.find((each) => config.text(each) !== null)!;
  if (config.number(name) !== 0) return;
  errors.push(`Invalid value 0 for configuration ${name}: it must be at least 1, or -1 for no limit`);
}

/** Kafka requires the classic protocol to be enabled. */
function checkRebalanceProtocols(config: ConfigValues, errors: string[]): void {
  const name = 'group.coordinator.rebalance.protocols';
  if (config.list(name).includes('classic')) return;
  errors.push(`Invalid value ${config.text(name)} for configuration ${name}: it must include classic`);
}

/** Applies Kafka's consistency rules for group settings. */
function checkGroupLimits(config: ConfigValues, errors: string[]): void {
  const times = ['session.timeout.ms', 'heartbeat.interval.ms', 'assignment.interval.ms'];
  const ofShares = ['record.lock.duration.ms', 'delivery.count.limit', 'partition.max.record.locks'];
  for (const name of times) checkBetween(config, 'group.consumer.', name, errors);
  for (const name of [...times, ...ofShares]) checkBetween(config, 'group.share.', name, errors);
  const [sessions, size] = ['group.share.max.share.sessions', 'group.share.max.size'];
  if (config.number(sessions) < config.number(size)) {
    errors.push(`Invalid value ${config.text(sessions)} for configuration ${sessions}: it must be at least ${size}`);
  }
  for (const prefix of ['group.consumer.', 'group.share.']) {
    const [heartbeat, session] = [`${prefix}heartbeat.interval.ms`, `${prefix}session.timeout.ms`];
    if (config.number(heartbeat) < config.number(session)) continue;
    errors.push(
      `Invalid value ${config.text(heartbeat)} for configuration ${heartbeat}: it must be less than ${session}`,
    );
  }
}

function checkBetween(config: ConfigValues, prefix: string, name: string, errors: string[]): void {
  const [value, min, max] = ['', 'min.', 'max.'].map((part) => config.number(`${prefix}${part}${name}`));
  if (value! >= min! && value! <= max!) return;
  errors.push(
    `Invalid value ${value} for configuration ${prefix}${name}: it must be between ${prefix}min.${name} (${min}) and ${prefix}max.${name} (${max})`,
  );
}

/** node.id and broker.id must be the same if both are given. */
function checkIds(config: ConfigValues, errors: string[]): void {
  const [nodeId, brokerId] = [config.given.get('node.id'), config.given.get('broker.id')];
  if (nodeId === undefined || brokerId === undefined || Number(nodeId) === Number(brokerId)) return;
  errors.push(`Invalid value ${brokerId} for configuration broker.id: it must be the same as node.id (${nodeId})`);
}

function checkReplicaTimes(config: ConfigValues, errors: string[], warnings: string[]): void {
  const wait = 'replica.fetch.wait.max.ms';
  for (const max of ['replica.socket.timeout.ms', 'replica.lag.time.max.ms']) {
    if (config.number(wait) <= config.number(max)) continue;
    errors.push(
      `Invalid value ${config.text(wait)} for configuration ${wait}: it must be at most ${max} (${config.text(max)})`,
    );
  }
  const [interval, session] = ['broker.heartbeat.interval.ms', 'broker.session.timeout.ms'];
  if (config.number(interval!) * 2 > config.number(session!)) {
    warnings.push(`${interval} (${config.text(interval!)}) is more than half of ${session} (${config.text(session!)})`);
  }
}

function checkConnections(config: ConfigValues, errors: string[]): void {
  const [perIp, overrides] = ['max.connections.per.ip', 'max.connections.per.ip.overrides'];
  if (config.number(perIp!) === 0 && (config.text(overrides!) ?? '') === '') {
    errors.push(`Invalid value 0 for configuration ${perIp}: 0 is only allowed if ${overrides} is set`);
  }
  const [idle, delay] = ['connections.max.idle.ms', 'connection.failed.authentication.delay.ms'];
  if (config.number(idle!) >= 0 && config.number(delay!) >= config.number(idle!)) {
    errors.push(
      `Invalid value ${config.text(delay!)} for configuration ${delay}: it must be less than ${idle} (${config.text(idle!)})`,
    );
  }
  const [queued, request] = ['queued.max.request.bytes', 'socket.request.max.bytes'];
  if (config.number(queued!) > 0 && config.number(queued!) < config.number(request!)) {
    errors.push(
      `Invalid value ${config.text(queued!)} for configuration ${queued}: it must be at least ${request} (${config.text(request!)})`,
    );
  }
}

const CLEANER_BYTES_MIN = 1024 * 1024;

function checkCleaner(config: ConfigValues, errors: string[]): void {
  const [buffer, threads] = ['log.cleaner.dedupe.buffer.size', 'log.cleaner.threads'];
  if (Math.floor(config.number(buffer!) / config.number(threads!)) > CLEANER_BYTES_MIN && config.number(threads!) > 0) {
    return;
  }
  errors.push(
    `Invalid value ${config.text(buffer!)} for configuration ${buffer}: it must be more than 1 MiB for each of ${threads} (${config.text(threads!)})`,
  );
}

const EVERY_DIR = '*';

function checkCordonedDirs(config: ConfigValues, errors: string[]): void {
  const name = 'cordoned.log.dirs';
  const cordoned = config.list(name);
  if (cordoned.length === 0 || (cordoned.length === 1 && cordoned[0] === EVERY_DIR)) return;
  const unknown = cordoned.filter((each) => !config.logDirs.includes(each));
  if (unknown.length === 0) return;
  errors.push(
    `Invalid value ${config.text(name)} for configuration ${name}: ${unknown.join(', ')} must be in log.dirs (${config.logDirs.join(', ')}); use '${EVERY_DIR}' alone for all directories`,
  );
}
