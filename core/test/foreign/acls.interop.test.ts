// kafka-acls creates ACLs on a broker with an authorizer, and Kafka's clients are subject to them. `mqlab acls` lists
// the same ACLs.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { AUTHORIZER } from '../../broker/security/test/guarded-broker.ts';
import { runHere } from '../../cli/test/run-program.ts';
import { createTopic, Wire } from '../behaviours/wire.ts';
import { disposeClean } from './data-folder.ts';
import { type ForeignBroker, owned, skipped, startBroker } from './harness.ts';
import { java, kafkaClasspath, type tools } from './java.ts';

const classpath = kafkaClasspath();
const isSkipped = 'missing' in classpath ? skipped('kafka-acls', classpath.missing) : !owned;

describe.skipIf(isSkipped)('kafka-acls', () => {
  let broker: ForeignBroker;

  beforeAll(async () => {
    // Resources without ACLs are open to all, so the first ACLs can be created without authentication.
    broker = await startBroker({
      set: { 'authorizer.class.name': AUTHORIZER, 'allow.everyone.if.no.acl.found': 'true' },
    });
    const wire = await Wire.open(broker);
    await createTopic(wire, 'orders');
    wire.close();
  });
  afterAll(() => disposeClean(broker, 'acls'));

  const run = (tool: keyof typeof tools, args: readonly string[], input = '') =>
    java(tool, ['--bootstrap-server', broker.bootstrap, ...args], input);

  async function acls(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await run('acls', args);
    expect(code, stderr + stdout).toBe(0);
    return stdout;
  }

  const produce = async (text: string) => {
    const { stdout, stderr } = await run('producer', ['--topic', 'orders', '--max-block-ms', '5000'], `${text}\n`);
    return stdout + stderr;
  };
  const consume = async () => {
    const args = [
      '--topic',
      'orders',
      '--group',
      'readers',
      '--from-beginning',
      '--timeout-ms',
      '8000',
      '--max-messages',
      '1',
    ];
    const { stdout, stderr } = await run('consumer', args);
    return stdout + stderr;
  };

  test('once a topic has an ACL for one principal, other principals cannot produce or consume until they get their own', async () => {
    expect(
      await acls('--add', '--allow-principal', 'User:alice', '--operation', 'Read', '--topic', 'orders'),
    ).toContain('(principal=User:alice, host=*, operation=READ, permissionType=ALLOW)');
    expect(await produce('early')).toContain('TopicAuthorizationException: Not authorized to access topics: [orders]');
    expect(await consume()).toContain('TopicAuthorizationException: Not authorized to access topics: [orders]');
    await acls(
      '--add',
      '--allow-principal',
      'User:ANONYMOUS',
      '--producer',
      '--consumer',
      '--topic',
      'orders',
      '--group',
      'readers',
    );
    expect(await produce('late')).not.toContain('Exception');
    expect(await consume()).toContain('late');
  });

  test('kafka-acls and mqlab acls list, add and remove the same ACLs', async () => {
    const listed = await acls('--list', '--topic', 'orders');
    expect(listed).toContain(
      'Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL)`',
    );
    expect(listed.match(/principal=User:ANONYMOUS/g)).toHaveLength(4);
    const own = async (...args: string[]) => {
      const { error, stdout } = await runHere('acls', ...args, '--json', '--bootstrap-server', broker.bootstrap);
      if (error !== null) throw error;
      return stdout
        .split('\n')
        .filter((line) => line !== '')
        .map((line) => JSON.parse(line) as Record<string, string>);
    };
    const rule = { resourceName: 'readers', patternType: 'LITERAL', principal: 'User:ANONYMOUS', host: '*' };
    expect(await own('--list', '--group', 'readers')).toEqual([
      { ...rule, resourceType: 'GROUP', operation: 'READ', permission: 'ALLOW' },
    ]);
    const prefixed = ['--topic', 'ord', '--resource-pattern-type', 'prefixed', '--deny-principal', 'User:bob'];
    expect(await own('--add', ...prefixed, '--operation', 'Write')).toMatchObject([{ permission: 'DENY' }]);
    expect(await own('--add', ...prefixed, '--operation', 'Write')).toEqual([]);
    expect(
      await own('--list', '--topic', 'orders', '--resource-pattern-type', 'match', '--principal', 'User:bob'),
    ).toHaveLength(1);
    await acls('--remove', '--force', '--topic', 'orders');
    expect(await acls('--list', '--topic', 'orders')).not.toContain('User:');
    // Without --operation, the ACL is for the operation All, as with Kafka's tool.
    expect(await own('--remove', '--force', ...prefixed)).toEqual([]);
    expect(await own('--remove', '--force', ...prefixed, '--operation', 'Write')).toHaveLength(1);
    expect(await own('--list')).toHaveLength(1);
  });
});
