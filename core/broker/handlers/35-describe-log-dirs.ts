import type { DescribedLog } from '../../log/log-manager.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { DescribeLogDirs } from '../../protocol/messages/35-describe-log-dirs.ts';
import { groupBy } from '../../support/lists.ts';
import { handlerOf } from '../dispatch/handler.ts';

/**
 * DescribeLogDirs 1–5: returns each log directory with its partitions, including future replicas. Null requests all
 * topics. An offline directory has KAFKA_STORAGE_ERROR. v4 adds the disk sizes, and v5 whether the directory is
 * cordoned.
 */
export const describeLogDirsHandler = handlerOf(DescribeLogDirs, (broker, request) => {
  const { logManager } = broker;
  const asked =
    request.topics && new Map(request.topics.map(({ topic, partitions }) => [topic, new Set(partitions)] as const));
  const isAsked = ({ topic, partition }: DescribedLog) => asked === null || asked.get(topic)?.has(partition) === true;
  const failed = (logDir: string) => ({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR, logDir, topics: [] });
  return {
    errorCode: ErrorCode.NONE,
    results: [
      ...logManager.directories.map((directory) =>
        directory.offline !== null
          ? failed(directory.absolutePath)
          : {
              errorCode: ErrorCode.NONE,
              logDir: directory.absolutePath,
              topics: byTopic(logManager.logsIn(directory).filter(isAsked)),
              ...logManager.spaceOf(directory),
              isCordoned: directory.isCordoned,
            },
      ),
      ...logManager.failedDirectories.map(({ absolutePath }) => failed(absolutePath)),
    ],
  };
});

function byTopic(logs: readonly DescribedLog[]) {
  const topics = groupBy(logs, ({ topic }) => topic);
  return [...topics].map(([name, partitions]) => ({
    name,
    partitions: partitions.map(({ partition, bytes, offsetLag, isFuture }) => ({
      partitionIndex: partition,
      partitionSize: bytes,
      offsetLag,
      isFutureKey: isFuture,
    })),
  }));
}
