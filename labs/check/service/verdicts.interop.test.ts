// Each kind of violation and its legal neighbor, on one small service. These checks take long, so
// `verdicts.test.ts` has a sample for `npm test`. The corpus covers third-party clients, and `saved/` the causes.

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, test } from 'vitest';
import { freePorts } from '../../../core/local-cluster/free-ports.ts';
import { startBroker } from '../../../core/testing/test-cluster.ts';
import { Admin, Producer } from '../../package/clients.ts';
import { checkService } from './check-service.ts';
import { FAULT_KINDS } from './deprecated/fault.ts';
import { judge } from './deprecated/judge.ts';
import { SCRIPTS } from './deprecated/scripts.ts';
import { enumerate } from './plan/enumerate.ts';
import { diagnose } from './report/diagnosis.ts';
import { junitOf } from './report/junit.ts';
import { reportFiles } from './report/report.ts';
import { storyOf } from './report/story.ts';
import { Rig } from './rig/rig.ts';
import { baseline } from './run/baseline.ts';
import { run } from './run/run.ts';
import { FaultSearch } from './search/search.ts';
import { settingsOf } from './setup/settings.ts';
import { tokenOf } from './setup/token.ts';
import { optionsFor } from './test/checks.ts';
import { findsBug, passes } from './test/verdicts.ts';

describe.concurrent('checkService', { timeout: 180_000 }, () => {
  test.for([
    ['http dead-letter-on-stop graceful', { faults: 'sigterm' }, 'lost', /dead-lettered, although/],
    ['http dead-letter-rest', { faults: 'dependency-error' }, 'lost', /no call for it had failed/],
    ['http drop-third', {}, 'lost', /without processing it/],
    ['http idempotent', { faults: 'poison' }, 'stuck', /one record/],
  ] as const)('a service with the behaviors "%s", checked with %j, fails as "%s" with the right diagnosis', findsBug);

  test.for([
    ['mark-first', { faults: 'kill-after' }],
    ['hand-off auto-commit slow', { faults: 'kill-after', expect: 'at-least-once' }],
  ] as const)(
    'finds the message that a service with the behaviors "%s" loses, using timed kills because no dependency is proxied',
    async ([behaviors, more], context) => {
      const { violations, outOfReach } = await checkService(optionsFor(context, behaviors, more));
      context.expect(violations[0]).toMatchObject({ kind: 'lost' });
      context.expect(outOfReach.join()).toContain('only timed');
    },
  );

  test('a service that bypasses the proxy of a dependency does not pass', async (context) => {
    const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
    context.onTestFinished(() => void server.close().closeAllConnections());
    await once(server, 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const seen = new Set<string>();
    server.keepAliveTimeout = 60_000;
    server.on('request', (request) => request.on('data', (id: Buffer) => seen.add(String(id))));
    const more = { env: { URL: url }, dependencies: { API: url }, effects: () => seen };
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
    ['http', { faults: 'kill-after,duplicate', expect: 'at-least-once' }],
    ['http idempotent retry graceful skip-poison', { faults: 'backlog,pair,broker-outage,poison,add-partition' }],
    ['http commit-first', { faults: 'kill,dependency-error,lost-response,zombie', expect: 'at-most-once' }],
    ['inbox', { faults: 'kill-before,sigterm', stuckTimeout: 20 }],
  ] as const)('a service with the behaviors "%s" passes a check with %j', passes);

  test('a service that dead-letters messages while its dependency fails passes, and the result counts the dead letters', async (context) => {
    const more = {
      faults: 'dependency-error,outage',
      env: { URL: '{http}', DLQ: 'parked' },
    };
    const { verdict, deadLetters, limits, discovered } = await checkService(
      optionsFor(context, 'http dead-letter', more),
    );
    context.expect({ verdict, limits }).toMatchObject({ verdict: 'pass', limits: { outageSeconds: 2 } });
    context.expect(discovered.join()).toContain('The dead-letter topic parked');
    context.expect(deadLetters).toBeGreaterThan(2);
  });

  test('warns about a poison message, an added partition and auto.offset.reset=latest, and fails instead with strict: true', async (context) => {
    const faults = Object.keys(FAULT_KINDS).filter((kind) => !/poison|partition|slow/.test(kind));
    const options = optionsFor(context, 'http idempotent latest', { faults: faults.map((kind) => `-${kind}`) });
    const { verdict, warnings } = await checkService(options);
    context
      .expect([verdict, ...warnings.map(({ kind }) => kind)])
      .toEqual(['pass', 'offset-reset', 'add-partition', 'poison']);
    const { violations } = await checkService({ ...options, strict: true });
    context.expect(violations).toMatchObject([{ kind: 'lost', causeId: 'offset-reset' }]);
  });

  test('a loss after an error that the client does not retry fails the check, and an exit passes', async (context) => {
    const faults = Object.keys(FAULT_KINDS).flatMap((kind) => (kind === 'denied' ? [] : `-${kind}`));
    const skipping = await checkService(optionsFor(context, 'http idempotent skip-on-error', { faults }));
    context.expect(skipping).toMatchObject({ verdict: 'fail', violations: [{ kind: 'lost' }] });
    const exiting = await checkService(optionsFor(context, 'http idempotent', { faults }));
    context.expect(exiting).toMatchObject({ verdict: 'pass', warnings: [], faults: { tried: 2, total: 2 } });
  });

  test('with an existing group, the result lists new-group as not tried', async (context) => {
    const result = await checkService(
      optionsFor(context, 'http idempotent', { faults: 'new-group', existingGroup: true }),
    );
    context.expect(result.verdict).toBe('inconclusive');
    context.expect(JSON.stringify(result)).toContain('Left out by --existing-group.');
  });

  test('with all: true, the check continues after finding a duplicate and also reports a loss', async (context) => {
    const options = optionsFor(context, 'http swallow', { faults: 'duplicate,dependency-error', all: true });
    const { violations, runs } = await checkService(options);
    context.expect(violations.map(({ causeId }) => causeId)).toEqual(['unawaited-failure', 'no-deduplication']);
    context.expect(runs.map(({ outcome }) => outcome)).toEqual(['fail', 'fail', 'fail', 'fail']);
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

  test("a violation includes the service's log since the fault, with passwords masked and HTML escaped in the reports", async (context) => {
    const result = await checkService(optionsFor(context, 'http retry three-attempts', { faults: 'outage' }));
    context.expect(result.violations[0]!.log.join('\n')).toContain(`giving up on ${result.violations[0]!.ids[0]}`);
    for (const text of [reportFiles(result, 'check').get('check.html')!, junitOf(result)]) {
      context.expect(text).toContain('&lt;b&gt;password=');
      context.expect(text).not.toMatch(/<b>|hunter22/);
    }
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

  test('the fault search functions that release 3f08882 exposed as deep imports still find and diagnose a duplicate', async (context) => {
    const search = new FaultSearch(await Rig.open(settingsOf(optionsFor(context, 'http', { faults: 'kill-after' }))));
    context.onTestFinished(() => search.rig.close());
    await baseline(search);
    const result = await run(search, enumerate(search).faults[0]!, 6);
    const [sighting] = judge(search.rig, result.batch, result.settled);
    context.expect(storyOf(sighting!, result).at(-1)!.text).toMatch(/took effect twice/);
    context.expect(diagnose({ sighting: sighting!, run: result, search, client: null }).cause).toMatch(/redelivered/);
    const call = {
      instance: search.rig.latest!,
      channel: 'DB',
      label: '',
      points: new Map(),
      protocol: 'http',
    } as const;
    const { rig, feed, profile } = search;
    const moment = { rig, feed, profile, fault: result.fault, call, message: null, afterMs: undefined };
    context.expect(SCRIPTS['lost-response']!(moment)).toBe('drop-response');
  });

  test('with a replay token, runs only that token’s fault and reports the same violation', async (context) => {
    const options = optionsFor(context, 'http', { faults: 'lost-response' });
    const [first] = (await checkService(options)).violations;
    const again = await checkService({ ...options, replay: first!.replay });
    context.expect(again.faults).toEqual({ tried: 1, total: 1 });
    context
      .expect(again.violations[0])
      .toMatchObject({ kind: first!.kind, fault: first!.fault, replay: first!.replay });
  });

  test('an outage whose point is not reached is tried under traffic', async (context) => {
    const options = optionsFor(context, 'http idempotent retry', { outage: 0.5 });
    const replay = tokenOf(options, { kind: 'outage', point: 'downstream#9' });
    const { runs } = await checkService({ ...options, replay });
    context.expect(runs).toMatchObject([{ fault: 'outage@traffic/downstream', outcome: 'pass' }]);
  });

  test('the verdict is inconclusive if timeLimit expires before all faults are tried', async (context) => {
    const { verdict, reason } = await checkService(optionsFor(context, 'http idempotent', { timeLimit: 4 }));
    context
      .expect({ verdict, reason })
      .toEqual({ verdict: 'inconclusive', reason: context.expect.stringContaining('4 s') });
  });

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
