/** Tells a project's infrastructure from its applications, and finds the application that a command starts. */

import { basename, resolve, sep } from 'node:path';
import { type BrokerName, KAFKA, RABBITMQ } from '../../broker-terms.ts';
import { CheckSetupError } from '../../result.ts';
import { anyOf } from '../../stores/definition.ts';
import { SERVERS } from '../../stores/list.ts';
import { productOf } from '../addresses.ts';
import { readSearchedHead } from '../text-file.ts';
import type { Project } from './project.ts';
import { SelectionError } from './selection.ts';
import type { ComposeService } from './service.ts';

export type Role = 'broker' | 'registry' | 'database' | 'tool' | 'application';

const TOOLS =
  /(^|[/_-])(ui|console|exporter|connect|rest|manager|commander|init|setup)$|kafdrop|akhq|kowl|kcat|kafkacat|ksql|debezium\/server|control-center|zookeeper|adminer|flyway|liquibase|grafana|prometheus|kibana|jaeger|zipkin|nginx/;
const IMAGES = anyOf(SERVERS.map(({ images }) => images));
const ROLES: readonly (readonly [Role, RegExp])[] = [
  ['tool', new RegExp(anyOf([TOOLS, ...SERVERS.map(({ tools }) => tools)]))],
  ['registry', /schema-?registry|karapace/],
  ['database', new RegExp(`(^|/)(${IMAGES}|db|database)(-stack|-server|-ha)*$|mssql`)],
];

/** The last part of an image's name. `rabbitmq-consumer` and `kafka-ui` are not brokers. */
const BROKER_IMAGES: readonly (readonly [BrokerName, RegExp])[] = [
  [
    RABBITMQ,
    /(^|[/_-])(rabbit(-?mq)?|lavinmq)([_-](server|broker|node|management|cluster|alpine|delayed.*|with.*|.*plugins?))*[_-]?\d*$/,
  ],
  [
    KAFKA,
    /(^|\/)((cp-(enterprise-)?|docker-)?kafka(-native|-kraft|-docker|-broker)?|cp-server|confluent-local|fast-data-dev|automq|redpanda)[_-]?\d*$/,
  ],
];

/** By its image, also the one that it is built from, and then by its settings and its ports. */
export function brokerIn(service: ComposeService): BrokerName | undefined {
  const dockerfile = service.dockerfile();
  const base =
    [...(readSearchedHead(dockerfile ?? '') ?? '').matchAll(/^FROM\s+(?:--\S+\s+)*(\S+)/gim)].at(-1)?.[1] ?? '';
  const byImage = BROKER_IMAGES.find(([, pattern]) =>
    [imageOf(service), withoutTag(base)].some((each) => pattern.test(each)),
  )?.[0];
  if (byImage !== undefined) return byImage;
  if (service.list('environment').some((each) => /^KAFKA_(CFG_)?ADVERTISED_(LISTENERS|HOST_NAME)/.test(each)))
    return KAFKA;
  const targets = service.ports().ports.map(({ target }) => target);
  if (targets.includes(5672)) return RABBITMQ;
  // An application that is built here may listen on 9092 itself.
  const isKafka =
    (targets.includes(9092) && dockerfile === undefined) || /(^|\/)broker[_-]?\d*$/.test(imageOf(service));
  return isKafka ? KAFKA : undefined;
}

export function roleOf(service: ComposeService): Role {
  if (brokerIn(service) !== undefined) return 'broker';
  return ROLES.find(([, pattern]) => pattern.test(imageOf(service)))?.[0] ?? 'application';
}

/** The scheme and the standard port of a database. */
export function productIn(service: ComposeService): ReturnType<typeof productOf> {
  const image = imageOf(service);
  return productOf(SERVERS.find(({ images }) => images.test(image))?.name ?? image);
}

function imageOf(service: ComposeService): string {
  return withoutTag(service.text('image') || service.name);
}

function withoutTag(image: string): string {
  return image.replace(/[:@][^/]*$/, '').toLowerCase();
}

export function serviceNamed({ title, services: active, inactive }: Project, name: string): ComposeService {
  const services = [...active, ...inactive];
  const service = services.find((each) => each.name === name);
  if (service !== undefined) return service;
  throw new CheckSetupError(
    `--compose-service ${name}: ${title} has no such service. It has ${namesOf(services) || 'none'}.`,
  );
}

/**
 * Undefined if the project has only infrastructure.
 * @throws CheckSetupError if the command and its directory do not single out one service.
 */
export function serviceOf(project: Project, words: readonly string[], cwd: string): ComposeService | undefined {
  const { title, directory, services, inactive } = project;
  const paths = [cwd, ...words.filter((word) => /^[^-/].*\//.test(word)).map((word) => resolve(cwd, word))];
  const names = [basename(cwd), ...words.filter((word) => !/^[-/]/.test(word))].map(dashed);
  const contains = (directory: string): boolean => paths.some((path) => (path + sep).startsWith(directory + sep));
  // The evidence, from the strongest to the weakest.
  const depth = (each: ComposeService): number => {
    const around = each.buildDirectories().filter(contains);
    return Math.max(0, ...around.map(({ length }) => length));
  };
  const sharedWords = (each: ComposeService): number => {
    const own = `${each.text('entrypoint')} ${each.text('command')}`.split(/[\s"']+/).map((word) => basename(word));
    return words.length > 0 && own.includes(basename(words.at(-1)!)) ? 1 : 0;
  };
  const naming = ({ name }: ComposeService): number =>
    names.some((each) => each.includes(dashed(name))) ? name.length : 0;
  const usesBroker = (each: ComposeService): boolean =>
    /kafka|broker|bootstrap|redpanda|rabbit|amqp/i.test(`${each.list('environment')} ${each.list('depends_on')}`);
  const isApplication = (each: ComposeService): boolean => {
    const isBuilt = each.buildDirectories().length > 0;
    // A name such as order-manager suggests a tool, but the command or a separate source directory says more.
    if (roleOf(each) === 'tool') return isBuilt && (sharedWords(each) > 0 || depth(each) > directory.length);
    return roleOf(each) === 'application' && (isBuilt || usesBroker(each));
  };
  const applications = [...services, ...inactive].filter(isApplication);
  if (applications.length === 0) return undefined;
  const scores = [depth, sharedWords, naming];
  let best = applications.filter((each) => scores.some((score) => score(each) > 0));
  for (const score of scores) {
    const highest = Math.max(...best.map(score));
    best = best.filter((each) => score(each) === highest);
  }
  const active = best.filter((each) => services.includes(each));
  if (active.length === 1) return active[0];
  const others = applications.filter((each) => services.includes(each));
  if (best.length === 1 && others.length === 0) return best[0];
  if (best.length === 1)
    throw new SelectionError(
      `${title}: the command fits ${best[0]!.name}, which is in an inactive profile. Set COMPOSE_PROFILES, or add --compose-service with one of: ${namesOf([...best, ...others])}.`,
    );
  throw new CheckSetupError(
    `${title}: cannot tell which service the command starts. Add --compose-service with one of: ${namesOf(applications)}. If it is in another file, add --compose for each file. Otherwise add --ignore-compose.`,
  );
}

function dashed(text: string): string {
  return `-${text.toLowerCase().replace(/[^a-z\d]+/g, '-')}-`;
}

function namesOf(services: readonly ComposeService[]): string {
  return services.map(({ name }) => name).join(', ');
}
