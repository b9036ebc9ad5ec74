import type { AnyField, Fields } from '@mqlab/core/protocol/schema.ts';
import { expect, test } from 'vitest';
import { API_RULES, addPrefix } from './namespace-rules.ts';

/** String fields that do not name a topic, group or transactional id. The two patterns are rewritten separately. */
const OTHER_STRINGS = new RegExp(
  '(^|\\.)(clusterId|rackId|rack|host|memberId|(group)?[iI]nstanceId|leader|reason|\\w*[eE]rrorMessage|' +
    '(committedM|m)etadata|protocol(Type|Name|Data)|protocols\\.name|group(State|Type)|transactionState|client\\w+|' +
    '\\w+Filters?|\\w+Features\\.name|configs\\.(name|value)|serverAssignor|assignorName|subscribedTopicRegex|' +
    'transactionalIdPattern)$',
);

function stringsIn(fields: Fields, parent = ''): string[] {
  return Object.entries(fields).flatMap(([name, field]) => stringsAt(field, parent + name));
}

function stringsAt({ shape }: AnyField, path: string): string[] {
  if (shape.kind === 'primitive') return shape.name === 'string' ? [path] : [];
  if (shape.kind === 'struct') return stringsIn(shape.fields, `${path}.`);
  const { element } = shape;
  return typeof element.codec === 'function'
    ? stringsAt(element as AnyField, path)
    : stringsIn(element as Fields, `${path}.`);
}

test.each([...API_RULES.values()].map((rule) => [rule.api.name, rule] as const))(
  'the topic prefix proxy rewrites every topic, group and transactional id field of %s',
  (_name, { api, request, response }) => {
    const namesIn = (fields: Fields): string[] => stringsIn(fields).filter((path) => !OTHER_STRINGS.test(path));
    expect(request.toSorted()).toEqual(namesIn(api.request.fields).sort());
    expect(response.toSorted()).toEqual(namesIn(api.response.fields).sort());
  },
);

test.each([
  ['(?i)orders|[)]\\)', 'p-(?:(?i)orders|[)]\\))'],
  ['x)|(.*', 'p-(?:()'],
])('the subscription pattern %s matches only within the prefix', (subscribedTopicRegex, sent) => {
  const request = { groupId: 'g', subscribedTopicNames: null, subscribedTopicRegex };
  addPrefix(API_RULES.get(68)!, request, 'p-');
  expect(request.subscribedTopicRegex).toBe(sent);
});
