/** What a MySQL server gets in the place of the commands that are to fail, and of those that depend on them. */
import { ER_LOCK_DEADLOCK, failingQuery, type MysqlError } from './errors.ts';
import type { Prepared } from './response.ts';

const HEADER_BYTES = 4;
const COM_QUERY = 0x03;
const COM_STMT_RESET = 0x1a;
const NO_QUERY_ATTRIBUTES = [0, 1];

/** The parts of a COM_QUERY or of an execution that a substitute needs. */
export interface Command {
  sql?: Buffer;
  prepared?: Prepared;
  hasLongData?: boolean;
  /** The flag that says whether parameter types follow, with those types, as distances from the end of the packet. */
  types?: { readonly from: number; readonly to: number };
  error?: MysqlError;
  /** The number of responses after its own that are for commands which the client has not sent. */
  hiddenResponses?: number;
}

export function bytesForServer(bytes: Buffer, command: Command, hasQueryAttributes: boolean): Buffer {
  const { sql, hasLongData, error } = command;
  const complete = withTypes(bytes, command);
  if (error === undefined) return complete;
  const query = (text: string): Buffer =>
    packet(Buffer.of(COM_QUERY, ...(hasQueryAttributes ? NO_QUERY_ATTRIBUTES : [])), Buffer.from(text, 'latin1'));
  const hidden: Buffer[] = [];
  if (error.code === ER_LOCK_DEADLOCK) hidden.push(query('ROLLBACK AND NO CHAIN NO RELEASE'));
  // The server would append the parameters of the next attempt to those that it has.
  if (hasLongData) hidden.push(packet(Buffer.of(COM_STMT_RESET), bytes.subarray(HEADER_BYTES + 1, HEADER_BYTES + 5)));
  command.hiddenResponses = hidden.length;
  return Buffer.concat([query(failingQuery(error, sql?.toString('latin1'))), ...hidden]);
}

/** A client may send parameter types only once. If that execution fails, the next one must carry them. */
function withTypes(bytes: Buffer, { prepared, types, error }: Command): Buffer {
  if (prepared === undefined || types === undefined) return bytes;
  const [start, end] = [bytes.length - types.from, bytes.length - types.to];
  const due = bytes[start] === 1 ? Buffer.from(bytes.subarray(start, end)) : prepared.unsentTypes;
  prepared.unsentTypes = error === undefined ? undefined : due;
  return due === undefined || bytes[start] === 1
    ? bytes
    : packet(bytes.subarray(HEADER_BYTES, start), due, bytes.subarray(end));
}

function packet(...parts: Buffer[]): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(HEADER_BYTES), ...parts]);
  bytes.writeUIntLE(bytes.length - HEADER_BYTES, 0, 3);
  return bytes;
}
