import type { Command } from 'commander';
import { ClientError } from '../../client/client-error.ts';
import { keyOf } from '../../client/consumer/topic-partition.ts';
import { UsageError } from '../../support/usage-error.ts';
import { type ClientFlags, jsonFlag, serverFlags, withAdmin } from '../kit/client-options.ts';
import { command, flag } from '../kit/flags.ts';
import { say, sayJson } from '../kit/output.ts';
import { numberIn, readPartitions } from '../values/partition-files.ts';

/** `mqlab delete-records`: the counterpart of kafka-delete-records. */
interface Flags extends ClientFlags {
  readonly offsetJsonFile?: string;
  readonly json?: boolean;
}

const FILE = '--offset-json-file';

export function deleteRecordsCommand(): Command {
  return command({
    name: 'delete-records',
    about: 'Delete the records before an offset',
    flags: [
      ...serverFlags(),
      flag(
        `${FILE} <file>`,
        'Delete before these offsets (-1: all): {"version":1,"partitions":[{"topic":"t","partition":0,"offset":5}]}',
      ),
      jsonFlag('partition'),
    ],
  }).action(async (flags: Flags) => {
    const path = flags.offsetJsonFile;
    if (path === undefined) throw new UsageError(`${FILE} is required`);
    const places = readPartitions(FILE, path).map((each) => ({
      topic: each.topic,
      partition: each.partition,
      beforeOffset: numberIn(FILE, path, each, 'offset', -1),
    }));
    await withAdmin('delete-records', flags, async (admin) => {
      const results = await admin.deleteRecordsEach(places);
      const failures: string[] = [];
      for (const { topic, partition } of places) {
        const result = results.get(keyOf({ topic, partition }));
        if (result instanceof ClientError) failures.push(result.message);
        else if (flags.json) sayJson({ topic, partition, lowWatermark: result });
        else say(`partition: ${topic}-${partition}\tlow_watermark: ${result}`);
      }
      if (failures.length > 0) throw new Error(failures.join('\n'));
    });
  });
}
