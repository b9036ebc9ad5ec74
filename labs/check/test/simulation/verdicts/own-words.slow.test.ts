import fc from 'fast-check';
import { expect, test } from 'vitest';
import { FRAMEWORKS } from '../../../service/frameworks/list.ts';
import type { ServiceResult } from '../../../service/result.ts';
import { maskerOf } from '../../../service/secrets/sources.ts';
import { PAIRS, SHORT_WAITS } from '../pairs.ts';
import type { Script } from '../script.ts';
import { simulate } from '../simulate.ts';

const USUAL = ['rabbitmq', 'kafka', 'postgres', 'commit', 'guest'];
const SUFFIXES = ['', '123', '#7xQ'];
const wordsOf = (data: unknown): string[] => [...new Set(JSON.stringify(data).match(/[a-z]{4,}/gi))];
const envOf = (passwords: string[]) => Object.fromEntries(passwords.map((each, at) => [`P${at}_PASSWORD`, each]));

/** Without what it quotes. */
function ownTextOf({ verdict, violations, warnings, effects, runs, outOfReach }: ServiceResult): unknown[] {
  const told = violations.map(({ kind, headline, cause, fix, story }) => [
    kind,
    headline,
    cause,
    fix,
    story.map(({ text }) => text.replace(/".*/, '')),
  ]);
  return [verdict, told, warnings, effects, runs, outOfReach];
}

test.for(['duplicate', 'cancel'] as const)(
  'passwords that are words of the result of %s do not change it',
  async (kind) => {
    const check = async (passwords: string[]): Promise<unknown[]> =>
      ownTextOf(
        await simulate(PAIRS[kind].script(true), {
          ...SHORT_WAITS,
          ...PAIRS[kind].options,
          faults: [kind],
          env: envOf(passwords),
        }),
      );
    const expected = await check([]);
    const words = wordsOf(expected);
    const passwords = fc.tuple(...words.map((word) => fc.constantFrom(...SUFFIXES.map((each) => word + each))));
    await fc.assert(
      fc.asyncProperty(passwords, async (some) => void expect(await check([...some, ...USUAL])).toEqual(expected)),
      { numRuns: 2, examples: [[words]], endOnFailure: true },
    );
  },
);

test.for(SUFFIXES)(
  'the advice for every framework is unchanged if each of its words with %j is a password',
  (suffix) => {
    const fixes = FRAMEWORKS.flatMap(({ transports }) => transports.flatMap(({ advice = [] }) => advice)).flatMap(
      ({ fix, fixZh }) => [fix, fixZh],
    );
    const masker = maskerOf({ env: envOf(wordsOf(fixes).map((word) => word + suffix)) }, {});
    expect(fixes.map((fix) => masker.name(fix))).toEqual(fixes);
  },
);

test('a setup error keeps its advice, and masks the same words in the output of the service', async () => {
  const script: Script = async (service) => service.log(`ERROR tried ${USUAL.join(' ')}`);
  const [plain, masked] = [[], USUAL].map((each) => () => simulate(script, { env: envOf(each) }).then(String, String));
  expect(await masked!()).toBe((await plain!()).replace(USUAL.join(' '), '*** *** *** *** ***'));
});
