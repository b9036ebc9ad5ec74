/**
 * Builds the responses of the `error` action, in the shape that each API and version prescribes.
 *
 * A rule that names a group, topic or partition fails only those entries, and the rest of the request is served. Any
 * other rule fails the whole request, as `protocol/error-responses.ts` does.
 */
import { errorResponseWith, failedOffsets, type Loose, type Problem, problemOf } from '../protocol/error-responses.ts';
import { ErrorCode } from '../protocol/errors.ts';
import { Fetch } from '../protocol/messages/01-fetch.ts';
import { Metadata } from '../protocol/messages/03-metadata.ts';
import { OffsetFetch } from '../protocol/messages/09-offset-fetch.ts';
import { DescribeLogDirs } from '../protocol/messages/35-describe-log-dirs.ts';
import { OffsetDelete } from '../protocol/messages/47-offset-delete.ts';
import { ShareFetch } from '../protocol/messages/78-share-fetch.ts';
import { ShareAcknowledge } from '../protocol/messages/79-share-acknowledge.ts';
import { DescribeShareGroupOffsets } from '../protocol/messages/90-describe-share-group-offsets.ts';
import { AlterShareGroupOffsets } from '../protocol/messages/91-alter-share-group-offsets.ts';
import { DeleteShareGroupOffsets } from '../protocol/messages/92-delete-share-group-offsets.ts';
import type { Api, Fields, RequestOf, ResponseInput } from '../protocol/schema.ts';
import { matchesSubject } from './fault-source.ts';
import {
  type Body,
  canFailPartly,
  mergeResponses,
  type Subject,
  selectEntries,
  type TopicNameOf,
  withoutEntries,
} from './request-subjects.ts';
import type { Rule } from './rule.ts';

type Failure =
  | { readonly response: Body }
  /** `remainder` is served, and `amend` adds the errors to its response. */
  | { readonly remainder: Body; readonly amend: (served: Body) => Body };

/** The only errors that clients expect at the top level of a Fetch response. */
const FETCH_SESSION_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
  ErrorCode.INVALID_FETCH_SESSION_EPOCH,
  ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR,
]);

/** Errors per topic or partition, for the APIs whose whole-request error response does not list them. */
const entryErrors = new Map<number, (request: never, problem: Problem) => object>();

function perEntry<Req extends Fields, Res extends Fields>(
  api: Api<Req, Res>,
  response: (request: RequestOf<Api<Req, Res>>, problem: Problem) => Loose<ResponseInput<Api<Req, Res>>>,
): void {
  entryErrors.set(api.key, response as (request: never, problem: Problem) => object);
}

perEntry(Fetch, ({ topics }, { errorCode }) => ({
  responses: topics.map(({ topic, topicId, partitions }) => ({
    topic,
    topicId,
    partitions: partitions.map(({ partition }) => ({
      partitionIndex: partition,
      errorCode,
      highWatermark: -1,
      records: [],
    })),
  })),
}));
perEntry(OffsetFetch, ({ topics, groups }, { errorCode }) => ({
  topics: failedOffsets(topics, errorCode),
  groups: groups.map((group) => ({ groupId: group.groupId, topics: failedOffsets(group.topics, errorCode) })),
}));
perEntry(OffsetDelete, ({ topics }, { errorCode }) => ({
  topics: topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
  })),
}));
for (const api of [ShareFetch, ShareAcknowledge]) {
  perEntry(api as typeof ShareFetch, ({ topics }, problem) => ({
    responses: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partitionIndex, acknowledgementBatches }) => ({
        partitionIndex,
        ...problem,
        acknowledgeErrorCode: acknowledgementBatches.length > 0 ? problem.errorCode : ErrorCode.NONE,
        currentLeader: { leaderId: -1, leaderEpoch: -1 },
      })),
    })),
  }));
}
perEntry(DescribeShareGroupOffsets, ({ groups }, problem) => ({
  groups: groups.map(({ groupId, topics }) => ({
    groupId,
    topics: (topics ?? []).map(({ topicName, partitions }) => ({
      topicName,
      partitions: partitions.map((partitionIndex) => ({ partitionIndex, startOffset: -1, ...problem })),
    })),
  })),
}));
perEntry(AlterShareGroupOffsets, ({ topics }, problem) => ({
  responses: topics.map(({ topicName, partitions }) => ({
    topicName,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...problem })),
  })),
}));
perEntry(DeleteShareGroupOffsets, ({ topics }, problem) => ({
  responses: topics.map(({ topicName }) => ({ topicName, ...problem })),
}));

export function failureOf(
  api: Api,
  version: number,
  request: Body,
  rule: Extract<Rule, { action: 'error' }>,
  topicNameOf: TopicNameOf,
): Failure {
  const problem = problemOf(ErrorCode[rule.error]);
  const select = (isFailed: boolean): Body | null =>
    selectEntries(api, version, request, topicNameOf, (it: Subject) => matchesSubject(rule, it) === isFailed);
  if (api.key === Metadata.key) return metadataFailure(request, select(true), select(false), problem);
  const isSessionError = api.key === Fetch.key && FETCH_SESSION_ERRORS.has(problem.errorCode);
  if (isSessionError) return { response: { errorCode: problem.errorCode } };
  if (!canFailPartly(api, version)) return { response: wholeError(api, version, request, problem) };

  const failed = select(true) ?? request;
  const isPerEntry = rule.topic !== undefined || rule.partition !== undefined || api.key === Fetch.key;
  const response = (isPerEntry ? entryError : wholeError)(api, version, failed, problem);
  let remainder = select(false);
  // The broker must see every request of a share session, because each advances the session epoch.
  if (isPerEntry && 'shareSessionEpoch' in request) remainder ??= withoutEntries(api, version, request);
  if (remainder === null) return { response };
  // As in Kafka, a fetch with a failed partition does not wait for data.
  if ('maxWaitMs' in remainder) remainder = { ...remainder, maxWaitMs: 0 };
  const complete = api.response.decode(version, api.response.encode(version, response));
  return { remainder, amend: (served) => mergeResponses(api, version, served, complete) };
}

function wholeError(api: Api, version: number, request: Body, problem: Problem): Body {
  // Versions 1 and 2 have no top-level error code.
  if (api.key === DescribeLogDirs.key && version < 3) return { results: [problem] };
  return errorResponseWith(api.key, request, version, problem) as Body;
}

function entryError(api: Api, version: number, request: Body, problem: Problem): Body {
  const response = entryErrors.get(api.key)?.(request as never, problem) ?? wholeError(api, version, request, problem);
  return { ...response, errorCode: ErrorCode.NONE, errorMessage: null };
}

/** Clients need the list of brokers even if every topic failed, so the broker always receives a request. */
function metadataFailure(request: Body, failed: Body | null, served: Body | null, { errorCode }: Problem): Failure {
  const topicsOf = (body: Body | null): readonly Body[] => (body?.topics ?? []) as Body[];
  const isAll = topicsOf(request).length === 0;
  return {
    remainder: isAll ? request : { ...request, topics: topicsOf(served) },
    amend: (response) => {
      const topics = [
        // In v0 an empty list of topics means all topics.
        ...(served === null ? [] : topicsOf(response)),
        ...topicsOf(isAll ? response : failed).map(({ name, topicId }) => ({ name, topicId, errorCode })),
      ];
      const isTopLevel = topics.length === 0 || errorCode === ErrorCode.REBOOTSTRAP_REQUIRED;
      return { ...response, topics, errorCode: isTopLevel ? errorCode : ErrorCode.NONE };
    },
  };
}
