import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ADVICE } from '../../service/report/advice.ts';
import { recordedNames } from './reference.ts';
import type { Service } from './rows/row.ts';
import { SERVICES } from './services.ts';

const read = (path: string): string => readFileSync(join(import.meta.dirname, path), 'utf8');

function sourcesOf({ language, command: [program], config }: Service): string[] {
  if (program === undefined) return read(`config/${config}`).match(/node\/[\w-]+\.mjs/g)!;
  if (language === 'go') return [`go/${program}/main.go`];
  return [
    `${language}/${language === 'java' || language === 'spring' ? `${program.split('.').at(-1)}.java` : program}`,
  ];
}

test('every sample service is listed in SERVICES, with an expected verdict that matches its "Bug:", "Fix:" or "Correct:" comment', () => {
  const own = SERVICES.filter(({ isFromDefaults }) => !isFromDefaults);
  for (const service of own) {
    const label = service.flags.includes('SAFE=1') ? 'Fix: ' : service.expected === 'pass' ? 'Correct: ' : 'Bug: ';
    expect(sourcesOf(service).map(read).join(), service.name).toContain(label);
  }
  const programs = readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' }).filter(
    (path) => /\.(py|mjs|go|java)$/.test(path) && !/Clients\.java|[/_]lib\b/.test(path),
  );
  expect(new Set(own.flatMap(sourcesOf))).toEqual(new Set(programs));
});

test('every sample service has a recorded result', () => {
  expect(recordedNames()).toEqual(SERVICES.map(({ name }) => name).sort());
});

test('the names of the sample services are unique', () => {
  expect(new Set(SERVICES.map(({ name }) => name)).size).toBe(SERVICES.length);
});

test.for(ADVICE.filter(({ isFlaw }) => !isFlaw).map(({ id }) => id))(
  'the advice %s has a buggy sample service, and a "-fixed" variant that is expected to pass',
  (id) => {
    const bugs = SERVICES.filter(({ advice, expected }) => advice === id && expected !== 'pass');
    expect(bugs).not.toEqual([]);
    for (const { name, command } of bugs) {
      expect(SERVICES.find((each) => each.name === `${name}-fixed`)).toMatchObject({ command, expected: 'pass' });
    }
  },
);
