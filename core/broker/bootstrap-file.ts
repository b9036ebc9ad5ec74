import {
  decodeMetadataRecord,
  encodeMetadataRecord,
  type NewMetadataRecord,
} from '../controller/records/metadata-record.ts';
import { joinPath } from '../log/file-names.ts';
import type { Files } from '../ports/files.ts';
import { KRAFT_FEATURE } from '../quorum/control-batches.ts';
import { readSnapshot, writeSnapshotPart } from '../quorum/snapshot-file.ts';
import { FINALIZED_FEATURES, isSupported } from './features.ts';

/**
 * Reads and writes `bootstrap.checkpoint` in metadata.log.dir, in the format of `kafka-storage format`. It holds the
 * initial records of a new cluster: feature levels, and the SCRAM credentials that nodes need for their first
 * connections. The first active controller appends them, so every controller needs the same file.
 */
const NAME = 'bootstrap.checkpoint';
const FIRST = { offset: 0, epoch: 0 };

export async function writeBootstrapFile(
  files: Files,
  directory: string,
  nowMs: number,
  records: readonly NewMetadataRecord[],
  levels: ReadonlyMap<string, number> = new Map(),
): Promise<void> {
  const features = [...new Map([...FINALIZED_FEATURES, ...levels])].map(
    ([name, featureLevel]): NewMetadataRecord => ({ kind: 'featureLevel', name, featureLevel }),
  );
  const values = [...features, ...records].map(encodeMetadataRecord);
  const part = await writeSnapshotPart(files, directory, FIRST, nowMs, values);
  files.rename(part, joinPath(directory, NAME));
  await files.flushDirectory(directory);
}

/**
 * Returns the credentials, and the supported feature levels that differ from the defaults. Throws if the file is
 * corrupt.
 */
export function readBootstrapFile(files: Files, directory: string): NewMetadataRecord[] {
  const path = joinPath(directory, NAME);
  if (!files.exists(path)) return [];
  const found: NewMetadataRecord[] = [];
  readSnapshot(files, path, {
    header: () => {},
    values: (values) => {
      for (const value of values) {
        const record = decodeMetadataRecord(value);
        if (record?.kind === 'userScramCredential') found.push(record);
        if (record?.kind !== 'featureLevel' || FINALIZED_FEATURES.get(record.name) === record.featureLevel) continue;
        if (record.name !== KRAFT_FEATURE && isSupported(record.name, record.featureLevel)) found.push(record);
      }
    },
  });
  return found;
}
