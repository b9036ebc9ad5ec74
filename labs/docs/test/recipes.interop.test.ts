// Saves the files that check-recipes.md prints, and runs its commands on them.
import { execFile } from 'node:child_process';
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, delimiter, join } from 'node:path';
import { resolveJars } from '@mqlab/bench/common/toolchains/java.ts';
import { QUICK_JVM } from '@mqlab/bench/common/toolchains/jvm.ts';
import { afterAll, describe, expect, test } from 'vitest';
import { startMongo, whyNoMongo } from '../../kit/test/mongo-server.ts';
import { parse, ROOT, read } from './markdown.ts';

const { blocks } = parse(read('labs/docs/check-recipes.md'));
const commands = blocks.filter(({ info }) => info === 'sh').flatMap(({ content }) => content.split('\n'));
const cwd = mkdtempSync(join(tmpdir(), 'mqlab-recipes-'));
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

for (const { content } of blocks) {
  const name = /^(?:#|\/\/|<!--) (\w+\.\w+)\s/.exec(content)?.[1];
  if (name !== undefined) writeFileSync(join(cwd, name), content);
}
const jars = await resolveJars(join(cwd, 'pom.xml'));
const whyNoJars = 'missing' in jars ? jars.missing : null;
mkdirSync(join(cwd, 'libs'));
for (const jar of 'missing' in jars ? [] : jars.classpath.split(delimiter))
  symlinkSync(jar, join(cwd, 'libs', basename(jar)));

/** Runs the page's command that has this ending. */
function run(ending: string, variables: object = {}): Promise<{ code: unknown; output: string }> {
  const command = commands.find((each) => each.endsWith(ending))!;
  const script = command.replace('npx mqlab check', '"$0" "$1" check --out "reports-$$"');
  const args = ['-c', `exec ${script}`, process.execPath, join(ROOT, 'core/cli/mqlab.js')];
  const { PATH, NODE_COMPILE_CACHE } = process.env;
  const env = { PATH, NODE_COMPILE_CACHE, JAVA_TOOL_OPTIONS: QUICK_JVM.join(' '), XDG_CACHE_HOME: cwd, ...variables };
  return new Promise((resolve) => {
    execFile('sh', args, { cwd, env }, (error, stdout, stderr) =>
      resolve({ code: error === null ? 0 : error.code, output: stdout + stderr }),
    );
  });
}

describe.concurrent('the recipes', { timeout: 400_000 }, () => {
  test('the Kafka Connect sink writes a duplicate, until its _id is derived from the message', async (context) => {
    const missing = whyNoJars ?? whyNoMongo();
    if (missing !== null) context.skip(missing);
    const mongo = await startMongo();
    context.onTestFinished(() => mongo.stop());
    const check = () => run('--faults duplicate', { MONGODB_URL: `mongodb://127.0.0.1:${mongo.port}/shop` });
    expect(await check()).toEqual({ code: 1, output: expect.stringMatching(/^orders .*duplicated: 2 documents/m) });
    const fix = blocks.find(({ content }) => content.startsWith('# sink.properties, continued'))!;
    appendFileSync(join(cwd, 'sink.properties'), fix.content);
    const row = /^orders +\+1 document +exactly once +exactly once/m;
    expect(await check()).toEqual({ code: 0, output: expect.stringMatching(row) });
  });

  test('the Kafka Streams count is exact after crashes with exactly_once_v2', async ({ skip }) => {
    if (whyNoJars !== null) skip(whyNoJars);
    expect(await run('OrderCount.java')).toMatchObject({ code: 0 });
    const row = /^topic order-counts \(latest\)\.value +\+1 +exactly once +exactly once/m;
    expect(await run('exactly_once_v2')).toEqual({ code: 0, output: expect.stringMatching(row) });
  });
});
