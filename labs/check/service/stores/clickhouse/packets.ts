/**
 * The packets of the native protocol. Their fields depend on the revision, which is the lower of the client's and the
 * server's. The numbers are those of `src/Core/ProtocolDefines.h` in ClickHouse's source.
 */
import { type Block, readBlock, textOfBlock } from './block.ts';
import { encode, Input, int32 } from './bytes.ts';
import { readCompressed } from './compression.ts';

export const CLIENT = { hello: 0, query: 1, data: 2, cancel: 3, ping: 4 };
const SERVER = {
  ...{ hello: 0, data: 1, exception: 2, progress: 3, pong: 4, end: 5, profile: 6, totals: 7, extremes: 8 },
  ...{ log: 10, tableColumns: 11, profileEvents: 14, timezone: 17 },
};

/** The first revision with each feature. */
export const SINCE = {
  quotaKey: 54_060,
  displayName: 54_372,
  versionPatch: 54_401,
  writtenRows: 54_420,
  textSettings: 54_429,
  secret: 54_441,
  tracing: 54_442,
  distributedDepth: 54_448,
  startTime: 54_449,
  parallelReplicas: 54_453,
  serializationKinds: 54_454,
  eventsInInsert: 54_456,
  addendum: 54_458,
  parameters: 54_459,
  elapsedTime: 54_460,
  passwordRules: 54_461,
  nonce: 54_462,
  totalBytes: 54_463,
};
const REVISION_MAX = 54_468;
const TRACE_IDS_BYTES = 24;
/** Before `textSettings`, a value has the type of its setting. These are strings, and the others varints. */
const TEXT_SETTING = /_(mode|method|level|format|strictness|ratio|delimiter)$|^(load_balancing|format_schema)$/;

interface Format {
  readonly revision: number;
  readonly isCompressed?: boolean;
  readonly encoding?: BufferEncoding;
}

export type ServerPacket =
  | { readonly type: 'hello'; readonly revision: number }
  | { readonly type: 'data'; readonly block: Block }
  | { readonly type: 'exception'; readonly code: number; readonly message: string }
  | { readonly type: 'end' | 'pong' | 'other' };

export interface Query {
  readonly sql: string;
  readonly isCompressed: boolean;
  readonly settings: Readonly<Record<string, string>>;
  /** Those of its parameters and its external tables. */
  readonly values: readonly string[];
  /** Where its last packet starts, which is the empty block. */
  readonly endAt: number;
}

export function readHello(input: Input): { client: string; revision: number; database: string; user: string } {
  input.skip('varint');
  const client = input.string();
  input.skip('varint', 'varint');
  const hello = { client, revision: input.varint(), database: input.string(), user: input.string() };
  input.skip('string');
  return hello;
}

/** A Query packet after its type, and the Data packets that must follow it. */
export function readQuery(input: Input, revision: number): Query {
  input.skip('string');
  if (input.byte() !== 0) skipClientInfo(input, revision);
  const settings = readSettings(input, revision);
  if (revision >= SINCE.secret) input.skip('string');
  input.skip('varint');
  const [isCompressed, sql] = [input.varint() !== 0, input.string()];
  const values = revision >= SINCE.parameters ? Object.values(readSettings(input, revision)) : [];
  for (;;) {
    const endAt = input.at;
    if (input.varint() !== CLIENT.data) throw new RangeError('Expected a Data packet');
    const block = readData(input, { revision, isCompressed });
    if (block.columns.length === 0) return { sql, isCompressed, settings, values, endAt };
    values.push(textOfBlock(block));
  }
}

function skipClientInfo(input: Input, revision: number): void {
  input.skip('string', 'string', 'string');
  if (revision >= SINCE.startTime) input.skip('uint64');
  if (input.byte() !== 1) throw new RangeError('Expected the TCP interface');
  input.skip('string', 'string', 'string', 'varint', 'varint', 'varint', 'string');
  if (revision >= SINCE.distributedDepth) input.skip('varint');
  if (revision >= SINCE.versionPatch) input.skip('varint');
  if (revision >= SINCE.tracing && input.byte() !== 0) {
    input.take(TRACE_IDS_BYTES);
    input.skip('string', 'byte');
  }
  if (revision >= SINCE.parallelReplicas) input.skip('varint', 'varint', 'varint');
}

function readSettings(input: Input, revision: number): Record<string, string> {
  const values: Record<string, string> = {};
  for (let name = input.string(); name !== ''; name = input.string()) {
    if (revision >= SINCE.textSettings) {
      input.skip('varint');
      values[name] = input.string();
    } else input.skip(TEXT_SETTING.test(name) && !name.endsWith('compression_level') ? 'string' : 'varint');
  }
  return values;
}

/** A Data packet after its type. A block may span several compressed frames. */
export function readData(outer: Input, { revision, isCompressed, encoding }: Format): Block {
  outer.skip('string');
  const input = isCompressed ? new Input(Buffer.alloc(0), () => readCompressed(outer)) : outer;
  for (let field = input.varint(); field !== 0; field = input.varint()) {
    if (field > 2) throw new RangeError(`Unknown block field ${field}`);
    input.take(field === 1 ? 1 : 4);
  }
  const block = readBlock(input, { hasKinds: revision >= SINCE.serializationKinds, encoding });
  if (isCompressed && input.remaining > 0) throw new RangeError('Unexpected bytes after a block');
  return block;
}

export function readServerPacket(input: Input, format: Format): ServerPacket {
  const { revision } = format;
  const type = input.varint();
  switch (type) {
    case SERVER.hello:
      return { type: 'hello', revision: readServerHello(input, revision) };
    case SERVER.data:
      return { type: 'data', block: readData(input, format) };
    case SERVER.exception:
      return readException(input);
    case SERVER.pong:
      return { type: 'pong' };
    case SERVER.end:
      return { type: 'end' };
    case SERVER.progress:
      for (const since of [0, 0, 0, SINCE.totalBytes, SINCE.writtenRows, SINCE.writtenRows, SINCE.elapsedTime])
        if (revision >= since) input.skip('varint');
      break;
    case SERVER.profile:
      input.skip('varint', 'varint', 'varint', 'byte', 'varint', 'byte');
      break;
    case SERVER.totals:
    case SERVER.extremes:
      readData(input, format);
      break;
    case SERVER.log:
    case SERVER.profileEvents:
      readData(input, { revision });
      break;
    case SERVER.tableColumns:
      input.skip('string', 'string');
      break;
    case SERVER.timezone:
      input.skip('string');
      break;
    default:
      throw new RangeError(`Unknown packet ${type}`);
  }
  return { type: 'other' };
}

function readServerHello(input: Input, offered: number): number {
  input.skip('string', 'varint', 'varint');
  const revision = Math.min(offered, input.varint());
  if (revision < SINCE.quotaKey || revision > REVISION_MAX) throw new RangeError(`Unknown revision ${revision}`);
  input.skip('string');
  if (revision >= SINCE.displayName) input.skip('string');
  if (revision >= SINCE.versionPatch) input.skip('varint');
  if (revision >= SINCE.passwordRules) input.list(input.varint(), () => input.skip('string', 'string'));
  if (revision >= SINCE.nonce) input.skip('uint64');
  return revision;
}

function readException(input: Input): ServerPacket {
  const code = input.take(4).readInt32LE();
  const [, message] = input.list(3, () => input.string());
  if (input.byte() !== 0) readException(input);
  return { type: 'exception', code, message: message! };
}

export const NO_PROFILE_EVENTS = encode(SERVER.profileEvents, '', 1, 0, 2, int32(-1), 0, 0, 0);
export const END_OF_STREAM = encode(SERVER.end);

export function exceptionPacket(code: number, message: string): Buffer {
  return encode(SERVER.exception, int32(code), 'DB::Exception', `DB::Exception: ${message}`, '', 0);
}
