import fc from 'fast-check';
import { test } from 'vitest';
import { read } from '../test/history-files.ts';
import { cases, expectHonest, isVisible, readingsOf } from '../test/simulated-gaps.ts';
import { forecastFrom } from '../test/simulated-readings.ts';
import { FORMATS } from '../test/tool-formats.ts';

const RUNS = Number(process.env.MQLAB_PLANS ?? 12);

test.each(Object.entries(FORMATS))(
  'with the readings of %s, the answer names what is missing, and reassures only if nothing is',
  async (name, format) => {
    const visible = cases.filter((each) => isVisible(each, format));
    const healthy = cases.map((each) => ({ ...each, trouble: 'none', damage: 'none' }) as const);
    const all = fc.oneof({ arbitrary: visible, weight: 4 }, { arbitrary: healthy, weight: 1 });
    const property = fc.asyncProperty(all, fc.boolean(), async (each, isOneFile) => {
      const readings = readingsOf(each, format, 1_750_000_000);
      const texts = readings.map(format.print);
      if (each.damage === 'error') texts.push(`${texts.pop()}${format.error}\n`);
      const session = texts.map((text, at) => `${new Date(1000 * readings[at]!.time).toUTCString()}\n${text}`).join('');
      const files = isOneFile && name !== 'CSV' ? read(session) : read(texts, { interval: `${each.interval}s` });
      await expectHonest(each, format, files.then(forecastFrom), /imed out|deadline|unresponsive|not found/);
    });
    await fc.assert(property, {
      seed: fc.readConfigureGlobal().seed! + Object.keys(FORMATS).indexOf(name),
      numRuns: RUNS,
    });
  },
);
