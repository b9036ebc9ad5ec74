/**
 * Measures the engine's size, speed and memory in headless Chromium:
 * `node labs/study/playground/engine/measure.ts [PAGE]`. The default page is the one from the last lab run. Memory is
 * measured only on Linux.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromiumPath, launchChromiumServer } from '@mqlab/reports/page/chromium.ts';
import { chromium } from 'playwright-core';
import { enginePack } from './engine.ts';

const file = resolve(process.argv[2] ?? join(import.meta.dirname, '../../../../reports/out/index.html'));
if (chromiumPath === undefined) throw new Error('Chromium was not found. Set CHROMIUM to its path.');
if (!existsSync(file)) throw new Error(`${file} does not exist. Run npm run labs first.`);
const script = readFileSync(new URL('../../../../reports/page/script/engine.js', import.meta.url), 'utf8');
const STORIES = 200;
const VIRTUAL_MS = 10_000;
const VIRTUAL_MINUTES = 4;
const AN_ORDER_EVERY_MS = 200;

const say = (what: string, value: string): void => console.log(`${what.padEnd(62)} ${value}`);
const mib = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(1)} MiB`;
say('engine, packed', mib((await enginePack(console.error))?.length ?? 0));
say('page', mib(statSync(file).size));

const server = await launchChromiumServer();
const browser = await chromium.connect(server.wsEndpoint());
try {
  const page = await browser.newPage({ locale: 'en-US' });
  await page.goto(`${pathToFileURL(file).href}#consume-once`);
  const paint = await page.evaluate(`performance.getEntriesByName('first-contentful-paint')[0].startTime`);
  say('first paint', `${Math.round(paint as number)} ms`);
  say('page memory before any run', memory());
  // The page does not expose its `engine`, so load that script again.
  await page.addScriptTag({
    content: `${script}
    window.begin = async (program) => {
      let onMessage;
      const { post, end } = await engine.start(program, { onMessage: (answer) => onMessage(answer), onError: (why) => onMessage({ why }) });
      return { end, ask: (question) => new Promise((resolve) => { onMessage = resolve; post(question); }) };
    };`,
  });

  const storyMs = (await page.evaluate(`(async () => {
    const run = JSON.parse(document.querySelector('#consume-once .story').dataset.run);
    const { ask, end } = await begin('lab');
    window.endStories = end;
    const began = performance.now();
    for (let at = 0; at < ${STORIES}; at++) {
      const [scenario] = run.ways[at % run.ways.length];
      const { kind, why } = await ask({ id: at, kind: 'story', wish: { ...run, scenario, language: 'en' } });
      if (kind !== 'story') throw new Error(why);
    }
    return (performance.now() - began) / ${STORIES};
  })()`)) as number;
  say(`time per story (mean of ${STORIES})`, `${Math.round(storyMs)} ms`);
  say(`memory after ${STORIES} stories`, memory());
  await page.evaluate('endStories()');

  const upMs = (await page.evaluate(`(async () => {
    const began = performance.now();
    const { ask } = await begin('playground');
    window.ask = ask;
    await ask({ kind: 'open', token: 'play1' });
    const took = performance.now() - began;
    await ask({ kind: 'do', command: { do: 'stream', everyMs: ${AN_ORDER_EVERY_MS} } });
    return took;
  })()`)) as number;
  say('startup of three brokers and a controller', `${Math.round(upMs)} ms`);
  const turns = (VIRTUAL_MINUTES * 60_000) / VIRTUAL_MS;
  const ranMs = (await page.evaluate(`(async () => {
    const began = performance.now();
    for (let turn = 0; turn < ${turns}; turn++) await ask({ kind: 'run', ms: ${VIRTUAL_MS} });
    return performance.now() - began;
  })()`)) as number;
  const speed = Math.round((turns * VIRTUAL_MS) / ranMs);
  say(`speed at ${1000 / AN_ORDER_EVERY_MS} orders per second`, `${speed} simulated seconds per second`);
  say(`memory after ${VIRTUAL_MINUTES} simulated minutes`, memory());
} finally {
  await browser.close();
  await server.close();
}

/** The memory of the largest renderer process of this browser. */
function memory(): string {
  const read = (pid: string, name: string): string => {
    try {
      return readFileSync(`/proc/${pid}/${name}`, 'utf8');
    } catch {
      return ''; // The process has exited, or this is not Linux.
    }
  };
  const number = (text: string, name: string): number => Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(text)?.[1]);
  const all = (existsSync('/proc') ? readdirSync('/proc') : []).filter((name) => /^\d+$/.test(name));
  const parents = new Map(all.map((pid) => [Number(pid), number(read(pid, 'status'), 'PPid')]));
  const isOurs = (pid: number | undefined): boolean =>
    pid === server.process().pid || (pid !== undefined && pid > 1 && isOurs(parents.get(pid)));
  const pages = all.filter((pid) => isOurs(Number(pid)) && read(pid, 'cmdline').includes('--type=renderer'));
  return mib(Math.max(0, ...pages.map((pid) => number(read(pid, 'status'), 'VmRSS') || 0)) * 1024);
}
