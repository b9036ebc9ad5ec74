import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { CALLS } from './calls.ts';

test('each call that the editor lists is a method of the public interface', () => {
  const read = (name: string) => readFileSync(new URL(`../../kit/user-lab/${name}.ts`, import.meta.url), 'utf8');
  const interfaces = (read('define-lab') + read('define-stores')).split(/^export interface /m);
  const inherited: Record<string, string> = { store: 'Transaction', redis: 'Transaction', sql: 'SqlTransaction' };
  const missing = CALLS.flatMap(({ calls }) => calls).filter((call) => {
    const [owner, method] = call.split(/[.(]/) as [string, string];
    const own = interfaces.filter((text) => new RegExp(`^Lab(${owner}|${inherited[owner]}) `, 'i').test(text));
    return !new RegExp(`^  ${method}[(<]`, 'm').test(own.join(''));
  });
  expect(missing).toEqual(['console.log(value)']);
});
