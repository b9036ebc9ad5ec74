/** The catalog of instance types and prices. A user's file adds to that of a provider. */

import {
  deviceCountOf,
  parseCores,
  parseLinkSpeed,
  parseMemory,
  parseRate,
  parseSize,
} from '@mqlab/core/support/units.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import * as v from 'valibot';
import { parseFile } from '../../common/workload/parse-file.ts';
import { type Instance, PROVIDERS, type Provider } from '../providers/providers.ts';
import type { Prices } from './question.ts';

export interface Catalog {
  readonly instances: ReadonlyMap<string, Instance>;
  readonly prices: Prices;
  readonly pricesSource: string;
  /** Whether the user's file prices the provider's instance types. The catalog then has no others of the provider. */
  readonly isRepriced?: boolean;
}

export const DEFAULT_PROVIDER: Provider = PROVIDERS.get('msk')!;
export const DEFAULT_INSTANCE: string = DEFAULT_PROVIDER.defaultInstance;

const price = v.pipe(v.number(), v.finite(), v.minValue(0));
const count = v.pipe(v.number(), v.integer(), v.minValue(1));
const fileSchema = v.strictObject({
  source: v.optional(v.string()),
  date: v.optional(v.string()),
  url: v.optional(v.string()),
  notes: v.optional(v.array(v.string())),
  prices: v.optional(v.strictObject({ diskPerGibMonth: price, tieredPerGibMonth: price, crossZonePerGib: price })),
  brokerPrices: v.optional(v.record(v.string(), price), {}),
  instances: v.optional(
    v.record(
      v.string(),
      v.strictObject({
        cores: v.union([v.pipe(v.number(), v.finite(), v.gtValue(0)), v.string()]),
        memory: v.string(),
        diskSize: v.string(),
        diskThroughput: v.string(),
        network: v.string(),
        partitions: v.optional(count, 4000),
        dollarsPerHour: v.optional(price),
        freeReplication: v.optional(v.boolean(), false),
      }),
    ),
    {},
  ),
});

/** @param name The flag and the file, for error messages. */
export function parseCatalog(name: string, json: unknown, base?: Catalog): Catalog {
  const file = parseFile(name, fileSchema, json);
  const source = [file.source ?? name, file.date].filter((part) => part !== undefined).join(', ');
  const repriced = Object.entries(file.brokerPrices).map(([type, dollarsPerHour]): [string, Instance] => {
    const listed = base?.instances.get(type);
    if (listed === undefined)
      throw new UsageError(`${name}: brokerPrices: unknown instance type ${type}. Check the name and --provider`);
    const { isNamedOnly: _, ...hardware } = listed;
    return [type, { ...hardware, dollarsPerHour, source }];
  });
  const isRepriced = repriced.length > 0;
  const instances = new Map(isRepriced ? repriced : base?.instances);
  for (const [instance, each] of Object.entries(file.instances)) {
    const at = `${name}: ${instance}:`;
    const disks = deviceCountOf(each.diskSize) ?? deviceCountOf(each.diskThroughput);
    instances.set(instance, {
      name: instance,
      cores: typeof each.cores === 'number' ? each.cores : parseCores(`${at} cores`, each.cores),
      memoryBytes: parseMemory(`${at} memory`, each.memory),
      diskBytes: parseSize(`${at} diskSize`, each.diskSize),
      diskBytesPerSecond: parseRate(`${at} diskThroughput`, each.diskThroughput),
      ...(disks !== undefined && { disks }),
      networkBytesPerSecond: parseLinkSpeed(`${at} network`, each.network),
      partitionsMax: each.partitions,
      dollarsPerHour: each.dollarsPerHour ?? null,
      freeReplication: each.freeReplication,
      source,
    });
  }
  if (file.prices !== undefined) return { instances, prices: file.prices, pricesSource: source, isRepriced };
  if (base === undefined) throw new UsageError(`${name}: prices: this field is required`);
  return { ...base, instances, isRepriced };
}

export function catalogOf({ instances, prices, source }: Provider): Catalog {
  return { instances, prices, pricesSource: source };
}

/** Amazon MSK's standard brokers. */
export const CATALOG: Catalog = catalogOf(DEFAULT_PROVIDER);
