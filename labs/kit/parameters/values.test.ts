import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ParameterUnit } from './parameter.ts';
import { parseValue, parseValues, UNITS, valueText } from './values.ts';

const declared = (unit: ParameterUnit) => ({ about: '', unit, min: 0, max: unit === 'share' ? 1 : 1e12 });

test.each([
  ['count', '10k', 10_000],
  ['share', '7%', 0.07],
  ['share', '0', 0],
  ['share', '0.5', 0.5],
  ['ms', '250', 250],
  ['ms', '1.5s', 1500],
  ['ms', '0s', 0],
  ['records/s', '120/min', 2],
  ['bytes', '1KiB', 1024],
  ['bytes/s', '10MB/s', 1e7],
] as const)('a %s of %s is %d', (unit, text, value) => {
  expect(parseValue('x', declared(unit), text)).toBe(value);
});

test.each([
  ['count', '1.5'],
  ['count', '-1'],
  ['count', ''],
  ['count', 'Infinity'],
  ['count', '0 apples'],
  ['share', '30'],
  ['ms', '5 parsecs'],
  ['bytes/s', '100'],
] as const)('a %s of "%s" is rejected with the allowed range', (unit, text) => {
  expect(() => parseValue('x', declared(unit), text)).toThrow(/^x=.*: expected an? \w+ from 0.* to 1/);
});

test.each(['nope', 'constructor', '__proto__'])('the unknown parameter %s is rejected with the known ones', (name) => {
  expect(() => parseValues({ name: 'a', parameters: { n: declared('count') } }, { [name]: '1' })).toThrow(
    'Its parameters: n',
  );
});

test('a printed value is parsed as the same value', () => {
  const units = fc.constantFrom(...(Object.keys(UNITS) as ParameterUnit[]));
  const property = fc.property(units, fc.nat(10_000), fc.constantFrom(1, 1000, 1024, 60_000), (unit, digits, scale) => {
    const value = unit === 'share' ? digits / 10_000 : digits * scale;
    return parseValue('x', declared(unit), valueText(declared(unit), value)) === value;
  });
  fc.assert(property, { seed: 1, numRuns: 500 });
});
