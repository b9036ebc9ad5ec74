import { expect, test } from 'vitest';
import { charge, consuming } from '../parts.ts';
import type { Script } from '../script.ts';
import { simulate } from '../simulate.ts';

const CHECK = { faults: ['dependency-error'] };

/** After its first error, it prints the lines and stays up. */
function stopping(lines: readonly string[], script = consuming(charge)): Script {
  return (service) =>
    script(service).catch(() => {
      for (const line of lines) service.log(line);
      return service.every(5000, () => service.log('processed=0 failed=0'));
    });
}

async function storyOf(...given: Parameters<typeof simulate>): Promise<string[]> {
  const { violations } = await simulate(...given);
  expect(violations).toMatchObject([{ kind: 'stuck' }]);
  return violations[0]!.story.map(({ text }) => text);
}

test('the story of a stuck instance quotes its last error, even after a flood of others', async () => {
  const flood = Array.from({ length: 1000 }, (_, at) => `ERROR attempt ${at}`);
  const lines = [...flood, 'Error: pool closed', '    at onError (pool.js:1:1)', 'INFO error handler done'];
  expect(await storyOf(stopping(lines), CHECK)).toContain('Instance 1 logged its last error: "Error: pool closed"');
});

test('the quoted error is masked, and a Chinese story has it too', async () => {
  const env = { API_TOKEN: 'x7Kq92mfLp04zz' };
  const story = await storyOf(stopping([`login failed for ${env.API_TOKEN}`]), { ...CHECK, env, lang: 'zh' });
  expect(story.at(-2)).toMatch(/^实例 1 .*login failed for/);
  expect(story.join()).not.toContain(env.API_TOKEN);
});

test('a story quotes nothing if the instance printed no error', async () => {
  expect((await storyOf(stopping(['bye']), CHECK)).join()).not.toContain('last error');
});

test('an instance that stops without any fault has its error quoted', async () => {
  const leaking: Script = (service) => {
    let left = 4;
    return consuming((_, order) => (left-- > 0 ? charge(service, order) : Promise.reject(new Error())))(service);
  };
  expect((await storyOf(stopping(['ERROR pool exhausted'], leaking), CHECK)).at(-2)).toContain('pool exhausted');
});
