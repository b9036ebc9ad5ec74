import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { Metadata } from '@mqlab/core/protocol/messages/03-metadata.ts';
import { FindCoordinator } from '@mqlab/core/protocol/messages/10-find-coordinator.ts';
import { DeleteTopics } from '@mqlab/core/protocol/messages/20-delete-topics.ts';
import { InitProducerId } from '@mqlab/core/protocol/messages/22-init-producer-id.ts';
import { OffsetDelete } from '@mqlab/core/protocol/messages/47-offset-delete.ts';
import { ZERO_UUID } from '@mqlab/core/protocol/writer.ts';
import { expect, onTestFinished, test } from 'vitest';
import { startServer } from './server.ts';
import { connect, serve, solution, until } from './test/fixture.ts';

const DELETE = { topics: [{ name: 't', topicId: ZERO_UUID }], timeoutMs: 30_000 };

test('partition numbers and producer ids are not reused after a topic deletion and a restart', async () => {
  const options = { ...solution(7), partitions: 2 };
  const init = { transactionalId: null, transactionTimeoutMs: 1000 };
  const before = await serve(options);
  const { producerId } = await before.client.send(InitProducerId, init);
  await before.produce(['old']);
  await before.client.send(DeleteTopics, DELETE);
  await before.server.close();
  const after = await serve(options);
  await after.produce(['new']);
  expect((await after.fetch()).values).toEqual(['new']);
  expect(after.output()).toContain('Topic t is stored in your partitions 2, 3.');
  expect((await after.client.send(InitProducerId, init)).producerId).toBeGreaterThan(producerId);
});

test('before stage 7, only one topic with one partition can be created, and it cannot be deleted', async () => {
  const server = await startServer(solution(6));
  onTestFinished(() => server.close());
  const [{ create, client }, other] = [await connect(server), await connect(server)];
  expect((await create('t', 2)).errorMessage).toContain('one topic with one partition');
  const racing = await Promise.all([create('t'), other.create('u')]);
  expect(racing.map(({ errorCode }) => errorCode).sort()).toEqual([ErrorCode.NONE, ErrorCode.POLICY_VIOLATION]);
  const { topics } = await client.send(Metadata, { topics: [{ name: 'v' }], allowAutoTopicCreation: true });
  expect(topics).toMatchObject([{ name: 'v', errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION }]);
  expect((await client.send(DeleteTopics, DELETE)).responses[0]!.errorCode).toBe(ErrorCode.POLICY_VIOLATION);
  await expect(startServer({ ...solution(6), partitions: 2 })).rejects.toThrow('expected 1 before stage 7');
});

test('transactions and unsupported APIs fail with a fatal error, and the server says why', async () => {
  const { client, output } = await serve(solution(7));
  const { coordinators } = await client.send(FindCoordinator, { keyType: 1, coordinatorKeys: ['tx'] });
  expect(coordinators[0]!.errorCode).toBe(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
  const { errorCode } = await client.send(OffsetDelete, { groupId: 'g', topics: [] });
  expect(errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
  expect(output()).toMatch(/not support transactions.*\n.*not support OffsetDelete/);
});

test('a request that breaks the protocol fails retriably, until the server gives up on the crash loop', async () => {
  const { produce, server, output } = await serve(solution(1, ['{ offset });', '{ offset: "0" });']));
  for (let restarts = 0; restarts < 5; restarts++) {
    await until(() => expect(output().match(/Restarted/g) ?? []).toHaveLength(restarts));
    expect((await produce(['a'])).errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT);
  }
  await expect(server.program.failed).rejects.toThrow('failed 5 times in a row');
  expect(output()).toContain('In the "produce" event, "offset" is missing or invalid');
});

test('a request without a reply fails after the timeout', async () => {
  const options = solution(1, ['reply(request, { offset });', '']);
  const launch = { ...options.launch };
  const { produce, output } = await serve({ ...options, launch });
  // Only now, so that a slow start is not a hang.
  launch.timeoutMs = 200;
  expect((await produce(['a'])).errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT);
  expect(output()).toContain('did not reply to a "produce" request within 0.2 s');
});

test('the server does not start if the program does not', async () => {
  const options = solution(1, ['this.records = [];', 'process.exit(3);']);
  await expect(startServer(options)).rejects.toThrow('exited (code 3)');
  const launch = { ...options.launch, command: ['./missing'] };
  await expect(startServer({ ...options, launch })).rejects.toThrow('Could not start ./missing');
});

test('a data directory that is foreign, locked or of other settings is rejected unchanged, as is a used port', async () => {
  const options = solution(1);
  const { directory } = options.launch;
  const { server } = await serve(options);
  await expect(startServer(options)).rejects.toThrow('another mqlab course serve is using it');
  await expect(startServer({ ...solution(1), port: server.address.port })).rejects.toThrow('the port is in use');
  await server.close();
  const before = readdirSync(directory, { recursive: true });
  for (const [change, message] of [
    [{ dataDir: directory }, 'expected a new or empty directory'],
    [{ dataDir: join(directory, 'broker.cjs') }, 'expected a writable directory'],
    [{ stage: 2 }, 'it has the files of stage 1'],
    [{ retention: 8 }, 'created with --retention 1000000'],
  ] as const)
    await expect(startServer({ ...options, ...change })).rejects.toThrow(message);
  expect(readdirSync(directory, { recursive: true })).toEqual(before);
});
