import { expect, test } from 'vitest';
import { Acls } from '../../controller/acls.ts';
import { BrokerConfig } from '../config/broker-config.ts';
import { Authorizer, type AuthorizerParts, javaHost, type Need, THIS_NODE } from './authorizer.ts';
import { authorizerOf } from './authorizer-config.ts';
import { AUTHORIZER, creationOf, type Rule } from './test/guarded-broker.ts';

const requester = (name: string, host = '10.0.0.1') => ({
  principal: { type: 'User', name, isByToken: false },
  remote: { host, port: 1 },
});
const alice = requester('alice');

function authorizer(rules: readonly Rule[], parts: Partial<AuthorizerParts> = {}) {
  const kept = new Acls();
  const add = (each: Rule): void => {
    const { resourcePatternType, ...rule } = creationOf({ principal: 'User:alice', host: '*', ...each });
    kept.add(`${kept.revision}`, { ...rule, patternType: resourcePatternType });
  };
  rules.forEach(add);
  const superUsers = new Set(['User:root']);
  const denials: string[] = [];
  const made = new Authorizer({
    rules: kept,
    superUsers,
    isOpenWithoutRules: false,
    isLoaded: () => true,
    onDenied: ({ principal, need, name }) => denials.push(`${principal} ${need} ${name}`),
    ...parts,
  });
  return { authorizer: made, add, denials };
}

test.each<[string, readonly Rule[], Need, string, boolean]>([
  ['nothing is allowed without a rule', [], 'READ TOPIC', 't', false],
  ['a literal rule is about one name', [{ may: 'READ', on: 'TOPIC', name: 't' }], 'READ TOPIC', 'tt', false],
  ['a prefix is about all that begin so', [{ may: 'READ', on: 'TOPIC', prefix: 't' }], 'READ TOPIC', 'tt', true],
  ['the wildcard is about all', [{ may: 'READ', on: 'TOPIC' }], 'READ TOPIC', 'tt', true],
  ['another type is another thing', [{ may: 'READ', on: 'GROUP' }], 'READ TOPIC', 't', false],
  ['ALL is every operation', [{ may: 'ALL', on: 'TOPIC' }], 'ALTER TOPIC', 't', true],
  ['READ implies DESCRIBE', [{ may: 'READ', on: 'TOPIC' }], 'DESCRIBE TOPIC', 't', true],
  [
    'ALTER_CONFIGS implies DESCRIBE_CONFIGS',
    [{ may: 'ALTER_CONFIGS', on: 'TOPIC' }],
    'DESCRIBE_CONFIGS TOPIC',
    't',
    true,
  ],
  ['DESCRIBE implies nothing', [{ may: 'DESCRIBE', on: 'TOPIC' }], 'READ TOPIC', 't', false],
  [
    'a denial holds before what allows',
    [
      { may: 'ALL', on: 'TOPIC' },
      { mayNot: 'READ', on: 'TOPIC', prefix: 't' },
    ],
    'READ TOPIC',
    't',
    false,
  ],
  [
    'who may not READ may DESCRIBE',
    [
      { may: 'ALL', on: 'TOPIC' },
      { mayNot: 'READ', on: 'TOPIC' },
    ],
    'DESCRIBE TOPIC',
    't',
    true,
  ],
  ['everybody is also alice', [{ may: 'READ', on: 'TOPIC', principal: 'User:*' }], 'READ TOPIC', 't', true],
  ['a rule for bob is not', [{ may: 'READ', on: 'TOPIC', principal: 'User:bob' }], 'READ TOPIC', 't', false],
  ['a rule for a host', [{ may: 'READ', on: 'TOPIC', host: '10.0.0.1' }], 'READ TOPIC', 't', true],
  ['a rule for another host', [{ may: 'READ', on: 'TOPIC', host: '10.0.0.2' }], 'READ TOPIC', 't', false],
])('%s', (_, rules, need, name, isAllowed) => {
  expect(authorizer(rules).authorizer.may(alice, need, name)).toBe(isAllowed);
});

test('super users and the node itself need no rule, and no rule denies them anything', () => {
  const { authorizer: made } = authorizer([{ mayNot: 'ALL', on: 'TOPIC', principal: 'User:*' }]);
  expect(made.may(requester('root'), 'READ TOPIC', 't')).toBe(true);
  expect(made.may({ ...alice, principal: THIS_NODE }, 'READ TOPIC', 't')).toBe(true);
  expect(made.may({ ...alice, principal: { ...THIS_NODE } }, 'READ TOPIC', 't')).toBe(false);
});

test('allow.everyone.if.no.acl.found is about resources without any rule', () => {
  const { authorizer: made } = authorizer([{ may: 'READ', on: 'TOPIC', name: 't', principal: 'User:bob' }], {
    isOpenWithoutRules: true,
  });
  expect([made.may(alice, 'READ TOPIC', 'u'), made.may(alice, 'READ TOPIC', 't')]).toEqual([true, false]);
});

test('until the rules are known super users alone may do anything', () => {
  let isLoaded = false;
  const { authorizer: made } = authorizer([{ may: 'READ', on: 'TOPIC' }], {
    isLoaded: () => isLoaded,
    isOpenWithoutRules: true,
  });
  expect([made.may(alice, 'READ TOPIC', 't'), made.may(requester('root'), 'READ TOPIC', 't')]).toEqual([false, true]);
  isLoaded = true;
  expect(made.may(alice, 'READ TOPIC', 't')).toBe(true);
});

test('a decision is kept until the rules change, and a denial is told once', () => {
  const { authorizer: made, add, denials } = authorizer([]);
  for (let i = 0; i < 3; i++) expect(made.may(alice, 'READ TOPIC', 't')).toBe(false);
  expect(denials).toEqual(['User:alice READ TOPIC t']);
  made.may(alice, 'READ TOPIC', 'u', false);
  expect(denials).toHaveLength(1);
  add({ may: 'READ', on: 'TOPIC', name: 't' });
  expect(made.may(alice, 'READ TOPIC', 't')).toBe(true);
  add({ mayNot: 'READ', on: 'TOPIC', name: 't' });
  expect(made.may(alice, 'READ TOPIC', 't')).toBe(false);
});

test.each<[string, readonly Rule[], boolean]>([
  ['no rule', [], false],
  ['one topic', [{ may: 'WRITE', on: 'TOPIC', name: 't' }], true],
  ['a prefix', [{ may: 'WRITE', on: 'TOPIC', prefix: 't' }], true],
  ['another operation', [{ may: 'READ', on: 'TOPIC', name: 't' }], false],
  [
    'one topic that is denied',
    [
      { may: 'WRITE', on: 'TOPIC', name: 't' },
      { mayNot: 'WRITE', on: 'TOPIC', name: 't' },
    ],
    false,
  ],
  [
    'one below a prefix that is denied',
    [
      { may: 'WRITE', on: 'TOPIC', name: 'tt' },
      { mayNot: 'ALL', on: 'TOPIC', prefix: 't' },
    ],
    false,
  ],
  [
    'a prefix of which one is denied',
    [
      { may: 'WRITE', on: 'TOPIC', prefix: 't' },
      { mayNot: 'WRITE', on: 'TOPIC', name: 't' },
    ],
    true,
  ],
  [
    'all, which are denied',
    [
      { may: 'WRITE', on: 'TOPIC' },
      { mayNot: 'WRITE', on: 'TOPIC' },
    ],
    false,
  ],
])('whether any topic at all may be written to: %s', (_, rules, isAllowed) => {
  expect(authorizer(rules).authorizer.mayWithAny(alice, 'WRITE TOPIC')).toBe(isAllowed);
});

test('authorized operations are bits by code', () => {
  const { authorizer: made } = authorizer([{ may: 'READ', on: 'TOPIC', name: 't' }]);
  expect(made.operationsOn(alice, 'TOPIC', 't')).toBe((1 << 3) | (1 << 8));
  expect(made.operationsOn(requester('root'), 'GROUP', 'g')).toBe(
    (1 << 3) | (1 << 6) | (1 << 8) | (1 << 10) | (1 << 11),
  );
});

test.each([
  ['127.0.0.1', '127.0.0.1'],
  ['::1', '0:0:0:0:0:0:0:1'],
  ['fe80::01:2%eth0', 'fe80:0:0:0:0:0:1:2%eth0'],
  ['2001:db8::', '2001:db8:0:0:0:0:0:0'],
])('%s is %s to Java', (host, java) => {
  expect(javaHost(host)).toBe(java);
});

test('a denial says why, and many do not fill the log', () => {
  const parsed = BrokerConfig.parse(new Map([['authorizer.class.name', AUTHORIZER]]));
  if (!parsed.ok) throw new Error(parsed.errors.join());
  const rules = new Acls();
  const { resourcePatternType: patternType, ...rule } = creationOf({
    mayNot: 'READ',
    on: 'TOPIC',
    name: 'b',
    host: '*',
    principal: 'User:alice',
  });
  rules.add('1', { ...rule, patternType });
  const told: string[] = [];
  const made = authorizerOf(parsed.config, rules, { isLoaded: () => true, onProblem: (line) => told.push(line) })!;
  for (const name of ['a', 'b']) made.may(alice, 'READ TOPIC', name);
  expect(told).toEqual([
    'User:alice from 10.0.0.1 is denied READ TOPIC a: no ACL allows it',
    'User:alice from 10.0.0.1 is denied READ TOPIC b: an ACL denies it',
  ]);
  made.may(alice, 'READ GROUP', 'x\n\u001b[2J');
  expect(told.at(-1)).toContain('READ GROUP "x\\n\\u001b[2J": no ACL');
  for (let i = 0; i < 200; i++) made.may(alice, 'READ TOPIC', `t${i}`);
  expect(told).toHaveLength(100);
  expect(told.at(-1)).toContain('further denials are not logged until the ACLs change');
  rules.add('2', { ...rule, patternType, resourceName: 'c' });
  made.may(alice, 'READ TOPIC', 'a');
  expect(told).toHaveLength(101);
});

test('a node that super.users does not name is told of, since nothing else would say why it finds no cluster', () => {
  const given = new Map([
    ['authorizer.class.name', AUTHORIZER],
    ['super.users', 'User:root; User:node'],
  ]);
  const parsed = BrokerConfig.parse(given);
  if (!parsed.ok) throw new Error(parsed.errors.join());
  const told: string[] = [];
  const made = authorizerOf(parsed.config, new Acls(), {
    isLoaded: () => false,
    onProblem: (line) => told.push(line),
  })!;
  expect(made.may(requester('node'), 'CLUSTER_ACTION CLUSTER', 'kafka-cluster')).toBe(true);
  for (let i = 0; i < 2; i++) expect(made.may(alice, 'CLUSTER_ACTION CLUSTER', 'kafka-cluster')).toBe(false);
  expect(told).toEqual([
    'User:alice from 10.0.0.1 is denied CLUSTER_ACTION: if it is a node of this cluster, add User:alice to super.users',
  ]);
});
