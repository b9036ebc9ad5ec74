import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { Command } from 'commander';
import { UsageError, wholeNumber } from '../../support/usage-error.ts';
import { visibleName } from '../../support/visible.ts';
import type { DecoderName, RecordDecoder } from '../dump/decoders.ts';
import type { DumpedLine } from '../dump/log-file.ts';
import { plain } from '../dump/plain.ts';
import { jsonFlag } from '../kit/client-options.ts';
import { command, flag, refused } from '../kit/flags.ts';
import { jsonLine, sayAll } from '../kit/output.ts';
import { decoderOf } from '../values/record-text.ts';

/**
 * `mqlab dump-log`: the counterpart of kafka-dump-log. It also accepts directories, and picks the decoder for an
 * internal topic from the directory name. Exits with code 1 if it finds corruption.
 */
const FLAGS: Readonly<Record<string, DecoderName>> = {
  offsetsDecoder: 'offsets',
  transactionLogDecoder: 'transaction-log',
  shareGroupStateDecoder: 'share-group-state',
  clusterMetadataDecoder: 'cluster-metadata',
};
const DECODER_FLAGS = [
  '--offsets-decoder',
  '--transaction-log-decoder',
  '--share-group-state-decoder',
  '--cluster-metadata-decoder',
];
const SUFFIXES = ['.log', '.index', '.timeindex', '.txnindex', '.snapshot', '.checkpoint'];

interface Options {
  readonly files?: readonly string[];
  readonly printDataLog?: boolean;
  readonly deepIteration?: boolean;
  readonly offsetsDecoder?: boolean;
  readonly transactionLogDecoder?: boolean;
  readonly shareGroupStateDecoder?: boolean;
  readonly clusterMetadataDecoder?: boolean;
  readonly keyDecoderClass?: string;
  readonly valueDecoderClass?: string;
  readonly skipRecordMetadata?: boolean;
  readonly maxBytes?: string;
  readonly indexSanityCheck?: boolean;
  readonly verifyIndexOnly?: boolean;
  readonly json?: boolean;
}

export function dumpLogCommand(): Command {
  const decoder = (name: string, topic: string) =>
    flag(name, `Decode records as those of ${topic}`).not(...DECODER_FLAGS.filter((each) => each !== name));
  const textDecoder = (name: string, what: string) =>
    flag(name, `Decode ${what} with StringDecoder, LongDecoder or IntegerDecoder (default: StringDecoder)`).not(
      ...DECODER_FLAGS,
    );
  return command({
    name: 'dump-log',
    about: 'Print and verify log segments, indexes and snapshots',
    examples: ['mqlab dump-log --files data/orders-0 --print-data-log'],
    flags: [
      flag('--files <paths>', 'Comma-separated files or partition directories').many(),
      flag('--deep-iteration', 'Print each record, not only each batch'),
      flag('--print-data-log', 'Print each record with its key and value'),
      decoder('--offsets-decoder', '__consumer_offsets'),
      decoder('--transaction-log-decoder', '__transaction_state'),
      decoder('--share-group-state-decoder', '__share_group_state'),
      decoder('--cluster-metadata-decoder', '__cluster_metadata'),
      textDecoder('--key-decoder-class <class>', 'keys'),
      textDecoder('--value-decoder-class <class>', 'values'),
      flag('--skip-record-metadata', 'Print only the key and value of each record').with(
        '--print-data-log',
        '--key-decoder-class',
        '--value-decoder-class',
        ...DECODER_FLAGS,
      ),
      flag('--max-bytes <n>', 'Print only the batches that start within this many bytes (default: all)'),
      flag('--index-sanity-check', 'Verify indexes without printing their entries'),
      flag('--verify-index-only', 'Same as --index-sanity-check'),
      jsonFlag('line'),
      refused('--max-message-size <n>', 'records of any size are printed'),
      refused('--remote-log-metadata-decoder', 'mqlab has no tiered storage'),
    ],
  }).action(run);
}

async function run(options: Options): Promise<void> {
  const files = filesOf((options.files ?? []).flatMap((each) => each.split(',')));
  if (options.maxBytes !== undefined) wholeNumber('--max-bytes', options.maxBytes, 1);
  let problems = 0;
  const isSilent = options.indexSanityCheck || options.verifyIndexOnly;
  const parts: (readonly [string, Iterable<DumpedLine>])[] = [];
  for (const file of files) parts.push([file, await linesOf(file, options)]);
  function* lines(): Generator<string> {
    for (const [file, dumped] of parts) {
      if (!options.json) yield visibleName(file);
      for (const line of dumped) {
        if (line.kind === 'problem') problems++;
        if (isSilent && line.kind === 'entry') continue;
        yield options.json ? jsonLine({ file, ...line.fields }, plain) : textOf(line);
      }
    }
  }
  const isRead = await sayAll(lines());
  if (isRead && problems > 0) throw new Error(`${problems} ${problems === 1 ? 'problem' : 'problems'} found`);
}

function filesOf(paths: readonly string[]): string[] {
  if (paths.length === 0) throw new UsageError('--files is required: comma-separated files or directories');
  return paths.flatMap((path) => {
    if (!existsSync(path)) throw new UsageError(`--files ${path}: no such file or directory`);
    if (statSync(path).isDirectory()) {
      const names = readdirSync(path).filter((name) => SUFFIXES.some((suffix) => name.endsWith(suffix)));
      if (names.length === 0)
        throw new UsageError(`--files ${path}: the directory has no file ending in ${SUFFIXES.join(', ')}`);
      return names.sort().map((name) => join(path, name));
    }
    if (!SUFFIXES.some((suffix) => path.endsWith(suffix)))
      throw new UsageError(`--files ${path}: expected a file ending in ${SUFFIXES.join(', ')}`);
    return [path];
  });
}

async function linesOf(file: string, options: Options): Promise<Iterable<DumpedLine>> {
  const { dumpLogFile } = await import('../dump/log-file.ts');
  const indexes = await import('../dump/index-files.ts');
  const suffix = SUFFIXES.find((each) => file.endsWith(each));
  switch (suffix) {
    case '.index':
      return indexes.dumpOffsetIndex(file);
    case '.timeindex':
      return indexes.dumpTimeIndex(file);
    case '.txnindex':
      return indexes.dumpAbortedIndex(file);
    case '.snapshot':
      return indexes.dumpSnapshot(file);
    default: {
      const payload = await payloadOf(file, options);
      return dumpLogFile(file, {
        records: payload !== null || Boolean(options.deepIteration),
        payload,
        payloadOnly: options.skipRecordMetadata === true,
        ...(options.maxBytes === undefined ? {} : { bytesMax: Number(options.maxBytes) }),
      });
    }
  }
}

/** Returns the decoder for keys and values, or null if they are not to be printed. */
async function payloadOf(file: string, options: Options): Promise<RecordDecoder | null> {
  const { keyDecoderClass, valueDecoderClass } = options;
  const { DECODERS, decoderOfDirectory } = await import('../dump/decoders.ts');
  const { textPayload } = await import('../dump/log-file.ts');
  const asked = Object.keys(FLAGS).find((each) => options[each as keyof Options]);
  if (asked !== undefined) return DECODERS[FLAGS[asked]!];
  const isText = keyDecoderClass !== undefined || valueDecoderClass !== undefined;
  if (!isText && !options.printDataLog) return null;
  return (
    (isText ? null : decoderOfDirectory(basename(dirname(resolve(file))))) ??
    textPayload(
      decoderOf('--key-decoder-class', keyDecoderClass ?? 'StringDecoder'),
      decoderOf('--value-decoder-class', valueDecoderClass ?? 'StringDecoder'),
    )
  );
}

/** Formats `name: value` pairs as kafka-dump-log does. Record lines start with `|`. */
function textOf({ kind, fields }: DumpedLine): string {
  let text = kind === 'record' ? '|' : '';
  for (const name in fields) {
    const value = fields[name];
    const shown =
      typeof value === 'number' ? value : typeof value === 'string' ? visibleName(value) : jsonLine(value, plain);
    text += `${text === '' ? '' : ' '}${kind === 'problem' && name === 'problem' ? 'PROBLEM' : `${name}:`} ${shown}`;
  }
  return text;
}
