// The verdicts that need real processes or the real broker, on one small service. `verdicts.slow.test.ts` has the others.
// The corpus covers third-party clients, and `saved/` the causes.

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, test } from 'vitest';
import { freePorts } from '../../../core/local-cluster/free-ports.ts';
import { startBroker } from '../../../core/testing/test-cluster.ts';
import { Admin, Producer } from '../../package/clients.ts';
import { kafka } from './brokers/kafka/definition.ts';
import { checkService } from './check-service.ts';
import { kindsOn } from './faults/list.ts';
import { optionsFor } from './test/checks.ts';
import { expectPass } from './test/verdicts.ts';

describe.concurrent('checkService', () => {
  test('a service that bypasses the proxy of a dependency does not pass', async (context) => {
    const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
    context.onTestFinished(() => void server.close().closeAllConnections());
    await once(server, 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const seen = new Set<string>();
    server.keepAliveTimeout = 60_000;
    server.on('request', (request) => request.on('data', (id: Buffer) => seen.add(String(id))));
    const more = { env: { URL: url }, dependencies: { API: url }, effects: () => seen, isolate: false };
    const result = await checkService(optionsFor(context, '', { ...more, faults: 'duplicate,dependency-error' }));
    context
      .expect([result.verdict, result.reason])
      .toEqual(['inconclusive', context.expect.stringMatching(/API without its proxy/)]);
    const undeclared = optionsFor(context, '', { ...more, dependencies: {}, faults: 'duplicate', strict: true });
    const { verdict, reason } = await checkService(undeclared);
    context.expect(verdict).toBe('inconclusive');
    const accepted = await checkService({ ...undeclared, ignore: /--ignore (\S+)/.exec(reason!)![1]! });
    context.expect(accepted).toMatchObject({ verdict: 'pass', warnings: [] });
  });

  test.for([
    ['http idempotent kip-848', { faults: 'zombie,join,leave,evict,duplicate', ordered: true }],
    ['http idempotent static', { faults: 'zombie,join,leave,kill-after' }],
    ['http idempotent retry graceful skip-poison', { faults: 'backlog,pair,broker-outage,poison,add-partition' }],
  ] as const)('a service with the behaviors "%s" passes a check with %j', async ([behaviors, more], context) => {
    // Instances with one group.instance.id fence each other, so none can leave a group of two.
    const untried = behaviors.includes('static') ? ['leave'] : [];
    expectPass(await checkService(optionsFor(context, behaviors, more)), context, untried);
  });

  test('warns about a poison message, an added partition and auto.offset.reset=latest, and fails instead with strict: true', async (context) => {
    const faults = kindsOn(kafka).filter((kind) => !/poison|partition|slow/.test(kind));
    const options = optionsFor(context, 'http idempotent latest', { faults: faults.map((kind) => `-${kind}`) });
    const { verdict, warnings } = await checkService(options);
    context
      .expect([verdict, ...warnings.map(({ kind }) => kind)])
      .toEqual(['pass', 'offset-reset', 'add-partition', 'poison']);
    const { violations } = await checkService({ ...options, strict: true });
    context.expect(violations).toMatchObject([{ kind: 'lost', causeId: 'offset-reset' }]);
  });

  test('a loss after an error that the client does not retry fails the check, and an exit passes', async (context) => {
    const faults = kindsOn(kafka).flatMap((kind) => (kind === 'denied' ? [] : `-${kind}`));
    const skipping = await checkService(optionsFor(context, 'http idempotent skip-on-error', { faults }));
    context.expect(skipping).toMatchObject({ verdict: 'fail', violations: [{ kind: 'lost' }] });
    const exiting = await checkService(optionsFor(context, 'http idempotent', { faults }));
    context.expect(exiting).toMatchObject({ verdict: 'pass', warnings: [], faults: { tried: 2, total: 2 } });
  });

  test('a consumer that buffers records gets a rebalance while its buffer is filled, and processes them twice', async (context) => {
    const { violations } = await checkService(optionsFor(context, 'http buffer', { faults: 'join' }));
    context.expect(violations).toMatchObject([{ kind: 'duplicated' }]);
  });

  test('rebalance faults count as untried if the second instance of the service exits, and its error is shown', async (context) => {
    const env = { URL: '{http}', LOCK_PORT: String((await freePorts(1))[0]) };
    const options = optionsFor(context, 'http idempotent single', { faults: 'zombie,join,slow-call', env });
    const { verdict, faults, outOfReach } = await checkService(options);
    context.expect({ verdict, tried: faults.tried }).toEqual({ verdict: 'pass', tried: 1 });
    context.expect(faults.total).toBeGreaterThanOrEqual(5);
    context.expect(outOfReach.join('\n')).toMatch(/zombie, join: A second instance exited with code 1: .*EADDRINUSE/);
  });

  test.for([
    ['mqc1.321ffd28.aG9sZC10aGVuLWtpbGwgZG93bnN0cmVhbSMx', 'http hand-off auto-commit', 'hold-then-kill@downstream#1'],
    [
      'mqc1.321ffd28.ZGVwZW5kZW5jeS1lcnJvciBkb3duc3RyZWFtIzEgIGh0dHAtNTAz',
      'http swallow',
      'dependency-error@downstream#1/http-503',
    ],
    ['mqc1.321ffd28.ZHVwbGljYXRlIGxhdGVy', 'http', 'duplicate@later'],
  ] as const)(
    'the replay token %s from an earlier release still reproduces its fault',
    async ([replay, behaviors, fault], context) => {
      const { violations } = await checkService(optionsFor(context, behaviors, { replay }));
      context.expect(violations).toMatchObject([{ fault }]);
    },
  );

  test('detects a duplicate with a fixed broker port, auto.offset.reset=latest, CSV input and record headers', async (context) => {
    const [port] = await freePorts(1);
    const options = optionsFor(context, 'hard-coded latest headers', {
      port: port!,
      existingGroup: true,
      faults: 'duplicate',
    });
    writeFileSync(join(options.cwd!, 'in.csv'), '\ufeffinvoice;total\r\nINV-1;5\r\nINV-12;7\r\n');
    const env = { KAFKA_PORT: String(port), FIELD: 'invoice' };
    const { violations } = await checkService({
      ...options,
      env,
      headers: { event: '{uuid}', of: '{id}' },
      input: 'in.csv',
      id: 'invoice',
    });
    context
      .expect(violations)
      .toMatchObject([{ kind: 'duplicated', ids: [context.expect.stringMatching(/^INV-\d+$/)] }]);
  });

  test("a check on the user's cluster leaves no topic or group behind, and writes nothing to the user's topic", async (context) => {
    await using kafka = await startBroker({ topics: ['orders'] });
    const servers = { 'bootstrap.servers': kafka.bootstrapServers };
    const [producer, admin] = [new Producer(servers), new Admin(servers)];
    await producer.send({ topic: 'orders', value: 'theirs' });
    const more = { bootstrapServer: kafka.bootstrapServers, faults: 'kill-after' };
    const { violations } = await checkService(optionsFor(context, 'http', more));
    context.expect(violations).toMatchObject([{ kind: 'duplicated' }]);
    context.expect(await admin.listTopics()).toEqual(['orders']);
    context.expect(await admin.listGroups()).toEqual([]);
    context.expect(await producer.send({ topic: 'orders', value: 'theirs' })).toMatchObject({ offset: 1 });
    await Promise.all([producer.close(), admin.close()]);
  });
});

test.for([
  ['before the first record', 57, 1e9],
  ['far beyond the end', 5e9, 0],
] as const)('a service that seeks to an offset %s gets its messages', async ([, offset, firstOffset], context) => {
  const options = {
    env: { SEEK: String(offset) },
    firstOffset,
    faults: 'retriable-error',
    expect: 'at-least-once',
  } as const;
  context.expect(await checkService(optionsFor(context, '', options))).toMatchObject({ verdict: 'pass' });
});
