import { readHeader, readRequestStart } from '@mqlab/core/faults/proxy/request-start.ts';
import { OffsetCommit } from '@mqlab/core/protocol/messages/08-offset-commit.ts';
import { expect, test } from 'vitest';
import { OldRequests, upgradedCommit } from './old-requests.ts';

const TIMESTAMP = '00000190 00000000';
const COMMIT_V1 = Buffer.from(
  `0008 0001 00000007 0001 63   0001 67 00000003 0001 6d   00000001 0001 74 00000002
   00000000 00000000 00000005 ${TIMESTAMP} ffff   00000001 00000000 00000009 ${TIMESTAMP} 0001 78`.replace(/\s/g, ''),
  'hex',
);

test('OffsetCommit v1 is rewritten as v2 with the same offsets', () => {
  const frame = upgradedCommit(COMMIT_V1)!;
  expect(readRequestStart(frame)).toMatchObject({ version: 2, correlationId: 7, isKnown: true });
  expect(OffsetCommit.request.read(readHeader(frame, OffsetCommit, 2).reader, 2)).toMatchObject({
    groupId: 'g',
    generationIdOrMemberEpoch: 3,
    memberId: 'm',
    retentionTimeMs: -1,
    topics: [
      {
        name: 't',
        partitions: [
          { partitionIndex: 0, committedOffset: 5, committedMetadata: null },
          { partitionIndex: 1, committedOffset: 9, committedMetadata: 'x' },
        ],
      },
    ],
  });
  expect(upgradedCommit(frame)).toBeUndefined();
});

test('a truncated OffsetCommit v1 is not rewritten', () => {
  for (let length = 0; length < COMMIT_V1.length; length++) {
    expect(upgradedCommit(COMMIT_V1.subarray(0, length))).toBeUndefined();
  }
});

test('a removed version is a problem unless the client also uses a supported one', () => {
  const old = new OldRequests();
  old.onRejected(OffsetCommit.key, 99);
  expect(old.problemOf('app', new Set())).toBeUndefined();
  old.onRejected(0, 2);
  expect(old.problemOf('app', new Set(['Metadata']))).toMatch(/app sends Produce v2, which Kafka 4\.0 removed/);
  expect(old.problemOf('app', new Set(['Produce']))).toBeUndefined();
});

test('a removed version of CreateTopics is optional', () => {
  const old = new OldRequests();
  old.onRejected(19, 0);
  expect(old.problemOf('app', new Set())).toBeUndefined();
  expect(old.cluesOf('app', new Set())).toEqual([expect.stringContaining('CreateTopics v0')]);
});
