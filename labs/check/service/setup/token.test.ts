import { expect, test } from 'vitest';
import { parseToken } from './token.ts';

// A token names no release, so the name of a fault and of its point never changes its meaning.
test.each([
  ['f02b1aa8', 'mqc1.44bdb912.ZGVwZW5kZW5jeS1lcnJvciBEQVRBQkFTRV9VUkwjMg', 'dependency-error', 'DATABASE_URL#2'],
  ['b052cdd', 'mqc1.787b9e81.a2lsbC1hZnRlciBkb3duc3RyZWFtIzE', 'kill-after', 'downstream#1'],
  ['a9d78c53', 'mqc1.5789d971.ZHVwbGljYXRlIGFkamFjZW50', 'duplicate', 'adjacent'],
  ['3f08882', 'mqc1.50a1c3e7.aG9sZC10aGVuLWtpbGwgUkVESVNfQUREUiMx', 'hold-then-kill', 'REDIS_ADDR#1'],
])('a token of release %s names the same fault', (_, token, kind, point) => {
  expect(parseToken(token).fault).toEqual({ kind, point, isAtEnd: false });
});

test('a token with an unknown fault says how to find the failure again', () => {
  const token = `mqc1.50a1c3e7.${Buffer.from('gone downstream#1').toString('base64url')}`;
  expect(() => parseToken(token)).toThrow('If another release printed it, run the check without --replay');
});
