/** Measures Apache Kafka and replaces `recorded.json` and `costs.json`: `node bench/capacity/cpu/usage/record.ts`. */
import { writeFileSync } from 'node:fs';
import { withCleanup } from '../../../common/cleanup/with-cleanup.ts';
import { thisMachine } from '../../../common/measure/machine.ts';
import { backgroundLoadMeter } from '../../../common/measure/process-usage.ts';
import { withMemoryReserve } from '../../../internal/load/memory-reserve.ts';
import { fitCosts } from './fit.ts';
import { BROKERS, measureCpu } from './measure.ts';

const [at, background] = [new Date().toISOString(), backgroundLoadMeter()];
const { version, all } = await withCleanup(() => withMemoryReserve(() => measureCpu(console.error)));
const run = { system: `Apache Kafka ${version}`, machine: thisMachine(), at, brokers: BROKERS };
const rounded = (_: string, value: unknown): unknown =>
  typeof value === 'number' && !Number.isInteger(value) ? Number(value.toPrecision(4)) : value;
const text = JSON.stringify({ ...run, backgroundLoad: background(), measurements: all }, rounded, 2);
writeFileSync(new URL('./recorded.json', import.meta.url), `${text}\n`);
const costs = JSON.stringify(fitCosts(JSON.parse(text).measurements, BROKERS), null, 2);
writeFileSync(new URL('./costs.json', import.meta.url), `${costs}\n`);
