import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runTool } from '@mqlab/bench/common/toolchains/build.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import fc from 'fast-check';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { type Grader, SEARCH } from '../grade/grader.ts';
import type { Failure } from '../grade/run.ts';
import { sourcesOf } from '../sources.ts';
import { buildProgram, MAIN_FILES } from '../toolchains.ts';
import { createCourse } from '../workspace.ts';
import { type Attempt, type Edit, withGrader } from './attempt.ts';
import { gradeCountingStarts } from './count-starts.ts';
import { adviceFor, isMissing, type Ported } from './missing.ts';

type Mistake = readonly [title: string, stage: number, kind: Failure['kind'], edit: Edit];

const MISTAKES: Readonly<Record<Ported, readonly Mistake[]>> = {
  python: [
    ['routing by hash()', 7, 'unstable-route', ['crc32(request["key"].encode())', 'hash(request["key"])']],
    ['treating offset 0 as false', 6, 'unexpected-error', ['if offset is None:', 'if not offset:']],
  ],
  java: [
    [
      'a negative hashCode',
      7,
      'route-range',
      ['Math.floorMod(request.getString("key").hashCode(),', '(request.getString("key").hashCode() %'],
    ],
    ['an indexed length in characters', 5, 'empty-fetch', ['return line.length;', 'return json.length() + 10;']],
  ],
};

/** Edits of stage 1 that print, and then throw on the same line. */
const THROWING: Readonly<Record<Ported, Edit>> = {
  python: ['reply(request, offset=offset)', 'print("订单"); request["typo"]'],
  java: ['records.addAll(batch);', 'System.out.println("订单"); request.getLong("typo");'],
};

/** Edits of stage 2 that read the disk before `recover`. */
const CONSTRUCTORS: Readonly<Record<Ported, Edit>> = {
  python: ['def recover(self, event: dict)', 'def __init__(self)'],
  java: ['void recover(Json event)', 'Broker()'],
};

/** Edits of stage 3 that fail if the state of a class or module survives a reload. */
const LOADED_ONCE: Readonly<Record<Ported, Edit>> = {
  python: ['class Broker:', 'import entries as _e\nassert not hasattr(_e, "seen")\n_e.seen = True\nclass Broker:'],
  java: ['public class Broker {', 'public class Broker { static int seen; { if (seen++ > 0) System.exit(1); }'],
};

afterEach(() => void vi.unstubAllEnvs());

async function failureOf(grader: Grader, stage: number): Promise<Failure | null> {
  return (await grader.grade(stage, { ...SEARCH, runs: 0, breadth: 0.2 })).failure;
}

function grade(attempt: Attempt): Promise<Failure | null> {
  return withGrader(attempt, (grader) => failureOf(grader, attempt.stage));
}

function workspace(language: Ported): { directory: string; scratch: string } {
  const scratch = mkdtempSync(join(tmpdir(), 'mqlab course '));
  onTestFinished(() => rmSync(scratch, { recursive: true, force: true }));
  const directory = join(scratch, 'queue');
  createCourse({ directory, language, lang: 'en', stage: 1, passed: 0, hints: 0 });
  return { directory, scratch };
}

/** Builds the program, and runs it with an empty stdin. */
async function buildAndRun(language: Ported, directory: string, scratch: string): Promise<void> {
  const { command, env } = await buildProgram(language, directory, scratch, 'en');
  const { code, text } = await runTool(command[0]!, command.slice(1), 60_000, directory, env);
  expect(code, text).toBe(0);
}

const skips = { python: await isMissing('python'), java: await isMissing('java') };

for (const language of ['python', 'java'] as const) {
  describe.skipIf(skips[language])(language, () => {
    test.for(MISTAKES[language])('%s fails stage %i', async ([, stage, kind, edit]) => {
      vi.stubEnv('PYTHONHASHSEED', '0');
      expect((await grade({ stage, language, edits: [edit] }))?.kind).toBe(kind);
    });

    test("an exception shows what was printed and the learner's line, in any locale", async () => {
      vi.stubEnv('LC_ALL', 'C');
      vi.stubEnv('PYTHONIOENCODING', 'ascii');
      const [file, edit] = [MAIN_FILES[language], THROWING[language]];
      const line = sourcesOf(1, language).get(file)!.split(edit[0])[0]!.split('\n').length;
      const failure = await grade({ stage: 1, language, edits: [edit] });
      expect(failure?.kind).toBe('exit');
      expect(failure?.stderr).toMatch(/^订单$/m);
      expect(failure?.stderr).toContain(language === 'java' ? `(${file}:${line})` : `${file}", line ${line},`);
    });

    test('most crashes reload the code, with none of its state', async () => {
      const { grade, starts } = await gradeCountingStarts({ stage: 3, language, edits: [LOADED_ONCE[language]] });
      expect(grade.failure).toBeNull();
      expect(starts).toBeLessThan(grade.crashes);
    });

    test("the broker's constructor can use the disk", async () => {
      expect(await grade({ stage: 2, language, edits: [CONSTRUCTORS[language]] })).toBeNull();
    });

    test("a build and a run ignore solutions/, and write nothing to the learner's directory", async () => {
      const { directory, scratch } = workspace(language);
      mkdirSync(join(directory, 'solutions'));
      writeFileSync(join(directory, 'solutions', MAIN_FILES[language]), 'not a program');
      const before = readdirSync(directory, { recursive: true });
      await buildAndRun(language, directory, scratch);
      expect(readdirSync(directory, { recursive: true })).toEqual(before);
    });

    test('a missing toolchain is reported with what to install', async () => {
      const { directory, scratch } = workspace(language);
      vi.stubEnv('PATH', scratch);
      vi.stubEnv('MQLAB_PYTHON', undefined);
      const refusal = new UsageError(adviceFor(language));
      await expect(buildProgram(language, directory, scratch, 'en')).rejects.toEqual(refusal);
    });
  });
}

describe.skipIf(skips.java)('javac and Json.java', () => {
  test('a compile error names the file and the line', async () => {
    const graded = grade({ stage: 1, language: 'java', edits: [['records.addAll', 'records.extend']] });
    await expect(graded).rejects.toThrow(UsageError);
    await expect(graded).rejects.toThrow(/^Broker\.java:\d+: .*\n.*records\.extend/m);
  });

  test('Json preserves any value, and rejects every truncation of it', async () => {
    const { directory, scratch } = workspace('java');
    const samples = fc.sample(fc.jsonValue({ stringUnit: 'binary', maxDepth: 3 }), 300);
    const lines = [...samples, '\0\b\f\n\r\t"\\/\u2028\ud800', 2 ** 53 - 1, 1e20].map((each) => JSON.stringify([each]));
    writeFileSync(join(directory, 'input'), lines.join('\n'));
    writeFileSync(
      join(directory, 'Broker.java'),
      `import java.nio.file.*;
      public class Broker {
        public static void main(String[] args) throws Exception {
          var output = new java.util.ArrayList<Json>();
          for (String line : Files.readAllLines(Path.of("input"))) {
            output.add(Json.parse(line));
            for (int end = 0; end < line.length(); end++) {
              try {
                throw new AssertionError(Json.parse(line.substring(0, end)));
              } catch (IllegalArgumentException expected) {}
            }
          }
          Files.writeString(Path.of("output"), Json.write(output));
        }
      }`,
    );
    await buildAndRun('java', directory, scratch);
    expect(JSON.parse(readFileSync(join(directory, 'output'), 'utf8'))).toEqual(lines.map((line) => JSON.parse(line)));
  });
});
