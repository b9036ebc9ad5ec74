/**
 * Parses the YAML of one Compose file. Every scalar becomes the text that Compose would pass to a container, or null.
 *
 * A key whose value has the tag `!override` or `!reset` gets the prefix `!`: it replaces what earlier files have set.
 */

import { attempt } from '@mqlab/core/support/errors.ts';
import { isNode, isScalar, parseAllDocuments, Scalar, visit } from 'yaml';
import { CheckSetupError } from '../../result.ts';
import { causeOf, readYamlText } from '../config-file.ts';

export type Mapping = Readonly<Record<string, unknown>>;

export function isMapping(value: unknown): value is Mapping {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** @param file Its name in errors. */
export function readDocuments(file: string, path: string): Mapping[] {
  const { text, fail } = readYamlText(file, path, false);
  return parseAllDocuments(text, { merge: true, logLevel: 'silent' }).map((document) => {
    for (const { pos, code } of document.errors) fail(pos[0], causeOf(code));
    visit(document, {
      Pair(_, pair) {
        const tag = isNode(pair.value) ? pair.value.tag : undefined;
        if (!isScalar(pair.key) || (tag !== '!reset' && tag !== '!override')) return;
        pair.key = new Scalar(`!${pair.key.value}`);
        if (tag === '!reset') pair.value = null;
      },
      Alias(_, alias) {
        if (alias.resolve(document) === undefined) fail(alias.range![0], 'this alias has no anchor before it');
      },
      Scalar(role, scalar) {
        if (role === 'key' || scalar.value === null) return;
        const isPlain = scalar.type === 'PLAIN' && scalar.tag === undefined;
        if (isPlain && /^[“”„‘’]/.test(scalar.source!))
          fail(scalar.range![0], 'expected straight quotes, not typographic ones');
        scalar.value = (isPlain ? numberText(scalar.source!) : undefined) ?? String(scalar.value);
      },
    });
    const content: unknown =
      attempt(() => document.toJS({ maxAliasCount: 10_000 }) ?? {}) ?? fail(0, 'its aliases cannot be expanded');
    if (!isMapping(content)) throw new CheckSetupError(`${file}: expected a Compose file with "services".`);
    return content;
  });
}

/** Compose reads an unquoted number and prints it as Go does: `010` is 8, and `1.10` is 1.1. */
function numberText(source: string): string | undefined {
  const [, sign, digits = ''] = /^([-+]?)([\d.].*)$/.exec(source) ?? [];
  const plain = digits.replaceAll('_', '');
  const minus = sign === '-' ? '-' : '';
  if (/^(0x[\da-f]+|0o?[0-7]+|0b[01]+|[1-9]\d*)$/i.test(plain)) {
    const integer = BigInt(plain.replace(/^0(?=\d)/, '0o'));
    if (integer < 2n ** 64n) return minus + integer;
    if (/^0\D/.test(plain)) return source;
  }
  if (!/^(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i.test(plain)) return undefined;
  const value = Number(plain);
  if (!Number.isFinite(value)) return source;
  const hasExponent = value !== 0 && (value < 1e-4 || value >= 1e6);
  return minus + (hasExponent ? value.toExponential().replace(/(?<=[-+])\d$/, '0$&') : value);
}
