/** Chooses the CPU and disk constants of a plan: the recorded ones, those in a file, or a new measurement. */
import { existsSync } from 'node:fs';
import { brokersOf } from '@mqlab/bench/capacity/brokers.ts';
import type { CapacityInputs } from '@mqlab/bench/capacity/inputs.ts';
import { RECORDED_CONSTANTS } from '@mqlab/bench/capacity/kafka/recorded.ts';
import { parseFile } from '@mqlab/bench/capacity/model/catalog.ts';
import { COMPRESSIONS, type Constant, type Constants } from '@mqlab/bench/capacity/model/constants.ts';
import { note } from '@mqlab/core/cli/kit/output.ts';
import { Progress } from '@mqlab/core/cli/kit/progress.ts';
import { readJson } from '@mqlab/core/cli/kit/text-file.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import * as v from 'valibot';
import type { MeasuredBy } from '../catalog/capacity/measured-figures.ts';

export interface ConstantsFlags {
  readonly measured?: string;
  readonly measure?: boolean;
  readonly input?: string;
  readonly encoding?: string;
}

/** A larger record does not fit in a request with the default client settings. */
const RECORD_BYTES_MAX = 900_000;

const amount = v.pipe(v.number(), v.finite(), v.minValue(0));
const constant = v.object({ median: amount, min: amount, max: amount });
const costs = v.object({ produce: constant, replication: constant, fetch: constant });
const codec = v.object({ produce: constant, diskRatio: constant });
const text = v.string();
const savedPlan = v.object({
  constants: v.object({
    ...v.entriesFromList(['system', 'at', 'command', 'method', 'payload'], text),
    machine: v.object({ cpu: text, cores: amount, memoryBytes: amount, kernel: text, node: text }),
    recordBytes: amount,
    backgroundLoad: amount,
    plaintext: costs,
    tls: costs,
    codecs: v.object(v.entriesFromList(COMPRESSIONS, codec)),
  }),
});

/** @param cores The cores of a planned broker. */
export async function chooseConstants(
  flags: ConstantsFlags,
  inputs: CapacityInputs,
  cores: number,
): Promise<Constants> {
  if (flags.measure) return measureNow(flags, inputs, cores);
  if (flags.measured === undefined) return RECORDED_CONSTANTS;
  const name = `--measured ${flags.measured}`;
  if (!existsSync(flags.measured)) throw new UsageError(`${name}: no such file`);
  const json = readJson('--measured', flags.measured);
  if (typeof json === 'object' && json !== null && 'constants' in json)
    return parseFile(name, savedPlan, json).constants;
  const { measuredByRun } = await import('../catalog/capacity/measured-figures.ts');
  const { readRunData } = await import('@mqlab/reports/load-run-data.ts');
  let by: MeasuredBy | null;
  try {
    const data = readRunData(flags.measured);
    by = data.schema === 'mqlab.lab-run/1' ? measuredByRun(data) : null;
  } catch (error) {
    throw new UsageError(`${name}: ${(error as Error).message}`);
  }
  if (by === null)
    throw new UsageError(
      `${name}: expected the output of mqlab capacity --measure --json, or results of the capacity lab`,
    );
  return constantsOfLab(by, inputs, cores);
}

/**
 * Converts the throughput that the capacity lab measured into CPU costs. The lab measures neither replication, TLS nor
 * the CPU cost of compression. A follower counts as one produce and one fetch, and the recorded surcharges are added.
 */
async function constantsOfLab(by: MeasuredBy, inputs: CapacityInputs, cores: number): Promise<Constants> {
  const { figuresToPlanWith } = await import('../catalog/capacity/recorded.ts');
  const figures = figuresToPlanWith(by.figures);
  const isExternal = figures.cores === undefined;
  const recorded = RECORDED_CONSTANTS;
  const exactly = (value: number): Constant => {
    const median = Number(value.toPrecision(4));
    return { median, min: median, max: median };
  };
  // The throughput of an external broker is that of all its cores.
  const costAt = (bytesPerSecond: number): number => ((isExternal ? cores : 1) * 1e9) / bytesPerSecond;
  const produce = costAt(brokersOf(inputs, figures).knee.value);
  const fetch = figures['fetch-1'] === undefined ? recorded.plaintext.fetch.median : costAt(figures['fetch-1'].value);
  const plus = (base: number, more: Constant, less: Constant) => exactly(base + Math.max(0, more.median - less.median));
  const { tls, plaintext, codecs } = recorded;
  const codecOf = (name: keyof typeof codecs) => {
    const ratio = name === 'none' ? undefined : figures[`disk-factor-${name}`];
    const diskRatio = ratio === undefined ? codecs[name].diskRatio : exactly(ratio.value);
    return [name, { produce: plus(produce, codecs[name].produce, codecs.none.produce), diskRatio }];
  };
  return {
    system: isExternal ? 'an external cluster' : 'the mqlab broker',
    machine: by.machine,
    at: by.at,
    command: by.command,
    method:
      'Derived from the throughput in the capacity lab. A follower counts as one produce and one fetch. ' +
      `The surcharges for TLS and compression are those recorded for ${recorded.system}.`,
    payload: figures[`disk-factor-${inputs.compression}`] === undefined ? recorded.payload : 'the measured records',
    recordBytes: recorded.recordBytes,
    backgroundLoad: figures['others-per-core']?.value ?? 0,
    plaintext: { produce: exactly(produce), replication: exactly(produce + fetch), fetch: exactly(fetch) },
    tls: {
      produce: plus(produce, tls.produce, plaintext.produce),
      replication: plus(produce + fetch, tls.replication, plaintext.replication),
      fetch: plus(fetch, tls.fetch, plaintext.fetch),
    },
    codecs: Object.fromEntries(COMPRESSIONS.map(codecOf)),
  };
}

/** Measures Apache Kafka, or the mqlab broker if Kafka cannot run here. */
async function measureNow(flags: ConstantsFlags, inputs: CapacityInputs, cores: number): Promise<Constants> {
  (await import('@mqlab/bench/cleanup/with-cleanup.ts')).cleanUpOnSignals();
  const { sharedInputWithNotes } = await import('../kit/records-file/input.ts');
  const { cannotMeasureKafka, measureConstants } = await import('@mqlab/bench/capacity/kafka/measure-constants.ts');
  const input = await sharedInputWithNotes({
    ...(flags.input === undefined ? {} : { file: flags.input }),
    ...(flags.encoding === undefined ? {} : { encoding: flags.encoding }),
  });
  // The measurement does not use the key.
  if (flags.input !== undefined) for (const each of input.notes) if (!each.includes('--key')) note(each);
  const records = input.records.map(({ value }) => value);
  const recordsName = flags.input === undefined ? 'flight records from vega-datasets' : 'input records';
  const bytes = Math.min(Math.round(inputs.recordBytes), RECORD_BYTES_MAX);
  const command = `npx mqlab capacity --measure --bytes ${bytes}`;
  const display = new Progress();
  const progress = (step: string): void => display.show('measuring', 0, 0, step);
  const obstacle = cannotMeasureKafka();
  try {
    if (obstacle === null) {
      const { recordPayload } = await import('@mqlab/bench/payload.ts');
      note('Measuring Apache Kafka on this machine. This takes three to four minutes.');
      return await measureConstants({ payload: recordPayload(records, bytes, recordsName), command, progress });
    }
    note(`Measuring the mqlab broker, which needs less CPU time than Apache Kafka. Cannot measure Kafka: ${obstacle}`);
    const { measureCapacity } = await import('../catalog/capacity/measure.ts');
    const { shortPlan } = await import('../catalog/capacity/measure-plans.ts');
    const { figuresOf } = await import('../catalog/capacity/measured-figures.ts');
    const { thisMachine } = await import('@mqlab/bench/machine.ts');
    const at = new Date().toISOString();
    const taken = await measureCapacity({ plan: shortPlan(bytes), records, recordsName, progress });
    return await constantsOfLab({ figures: figuresOf(taken), machine: thisMachine(), at, command }, inputs, cores);
  } finally {
    display.clear();
  }
}
