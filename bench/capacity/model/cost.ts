/** The monthly bill of a cluster at on-demand prices. */

import { sum } from '@mqlab/core/support/lists.ts';
import { GIB } from '../providers/volume.ts';
import { type Demand, sumOfTopics } from './demand.ts';
import type { Question } from './question.ts';

/** US dollars per month. */
export interface Cost {
  /** Null if the price of a broker is unknown. `total` is then null too. */
  readonly brokers: number | null;
  /** Null if the price of a disk is unknown. `total` is then null too. */
  readonly disks: number | null;
  readonly provisionedThroughput: number;
  readonly tieredStorage: number;
  /** A charge per GiB that producers write. */
  readonly ingress: number;
  /** Without replication, if that is free of charge. */
  readonly crossZone: number;
  /** Zero if the provider includes them, and for a custom machine. */
  readonly controllers: number;
  readonly total: number | null;
}

export const MONTH_HOURS = 730;
/** Three controllers keep a majority after one failure. */
export const CONTROLLERS = 3;

/** Managed storage bills one copy of the data, and a volume its whole size. */
function billedBytes({ hardware }: Question, { topics }: Demand, brokers: number): number {
  if (hardware.rated !== undefined) return sumOfTopics(topics, (each) => each.localBytes);
  return hardware.hasLocalDisk ? 0 : brokers * hardware.diskBytes;
}

export function costOf(question: Question, demand: Demand, count: number): Cost {
  const { hardware, prices } = question;
  const { average } = demand;
  const gibPerMonth = (bytesPerSecond: number): number => (bytesPerSecond * MONTH_HOURS * 3600) / GIB;
  const brokers = hardware.dollarsPerHour === null ? null : count * hardware.dollarsPerHour * MONTH_HOURS;
  const disks =
    prices.diskPerGibMonth === null ? null : (billedBytes(question, demand, count) / GIB) * prices.diskPerGibMonth;
  const billed = average.crossZone - (hardware.freeReplication ? average.crossZoneReplication : 0);
  const others = {
    provisionedThroughput: count * (hardware.throughputDollarsPerMonth ?? 0),
    tieredStorage: (demand.tieredBytes / GIB) * prices.tieredPerGibMonth,
    ingress: gibPerMonth(average.ingress) * (prices.ingressPerGib ?? 0),
    crossZone: gibPerMonth(billed) * prices.crossZonePerGib,
    controllers: CONTROLLERS * (prices.controllerPerHour ?? 0) * MONTH_HOURS,
  };
  const total = brokers === null || disks === null ? null : brokers + disks + sum(Object.values(others), Number);
  return { brokers, disks, ...others, total };
}
