/** MongoDB's wire protocol: OP_MSG, and OP_QUERY for the handshake. The server is offered no compressor. */

import { attempt } from '@mqlab/core/support/errors.ts';
import { Binary, type Document, deserialize, serialize } from 'bson';
import { Cursor } from '../../protocols/cursor.ts';
import {
  type Access,
  canFail,
  checkedSize,
  FRAME_BYTES_MAX,
  type Protocol,
  type Replacement,
  type Request,
  type Response,
  type Role,
  type Session,
  sessionRequest,
  type TransientError,
} from '../../protocols/protocol.ts';
import { labelOf, type Mask, ResponseText, textOfBytes } from '../../protocols/text.ts';
import { counted } from '../../text/words.ts';
import { type Reach, reachOfAccesses } from '../existing/reach.ts';
import { errorReply, MONGO_ERRORS, type MongoError, substituteFor } from './errors.ts';

const HEADER_BYTES = 16;
const OP = { reply: 1, query: 2004, message: 2013 } as const;
const FLAG = { checksumPresent: 1, moreToCome: 2 } as const;
const ROLES: readonly (readonly [RegExp, Role])[] = [
  [/^(hello|ismaster|ping|buildinfo|sasl\w+|authenticate|logout|endsessions|killcursors|\w+user)$/i, 'session'],
  [/^(find|getMore|count|distinct|aggregate|list\w+)$/, 'read'],
  [/^(insert|update|findAndModify|bulkWrite|create|createIndexes)$/i, 'write'],
  [/^(delete|drop)$/, 'delete'],
  [/^commitTransaction$/, 'commit'],
  [/^abortTransaction$/, 'rollback'],
];
/** The fields of a command that say what it does to which documents. */
const ARGUMENTS = ['documents', 'updates', 'deletes', 'filter', 'query', 'update', 'pipeline', 'ops'];
const STATISTICS = /^(\w+Stat(u?s)|explain|get\w+)\b/i;
const UNACKNOWLEDGED = { setting: 'w=0', instead: 'w=majority' };

export const protocol: Protocol = {
  name: 'mongodb',
  speaksFirst: 'client',
  errors: MONGO_ERRORS,
  matches(bytes) {
    if (bytes.length >= 4 && bytes.readUInt32LE() > FRAME_BYTES_MAX) return 'no';
    if (bytes.length < HEADER_BYTES) return 'maybe';
    const opCode = bytes.readInt32LE(12);
    return bytes.readInt32LE(8) === 0 && (opCode === OP.query || opCode === OP.message) ? 'yes' : 'no';
  },
  open: (mask) => new MongoSession(mask),
};

class MongoSession implements Session {
  inTransaction = false;
  readonly #errors = new WeakMap<Request, MongoError>();
  readonly #requests = new Map<number, { readonly request: Request; readonly isTransactional: boolean }>();
  readonly #mask: Mask | undefined;

  constructor(mask?: Mask) {
    this.#mask = mask;
  }

  readRequest(input: Buffer): Request | null {
    const bytes = messageAt(input);
    if (bytes === null) return null;
    const isMessage = bytes.readInt32LE(12) === OP.message;
    if (!isMessage && bytes.readInt32LE(12) !== OP.query) throw new Error('Unknown operation');
    const command = isMessage ? readSections(bytes) : { hello: 1 };
    const expectsResponse = !isMessage || (bytes.readUInt32LE(HEADER_BYTES) & FLAG.moreToCome) === 0;
    const request = requestOf(bytes, command, expectsResponse, this.#mask);
    const isTransactional = 'autocommit' in command && request.role !== 'commit' && request.role !== 'rollback';
    if (request.expectsResponse) this.#requests.set(bytes.readInt32LE(4), { request, isTransactional });
    return request;
  }

  fail(requests: readonly Request[], { name }: TransientError): boolean {
    const error = MONGO_ERRORS.find((each) => each.name === name);
    if (error === undefined) return false;
    const targets = requests.filter(({ role, transactionId }) => canFail(error, { role }, transactionId !== null));
    // A server that is not primary closes the connection of an unacknowledged write, as the proxy then does.
    if (targets.length === 0 || !targets.every((each) => each.expectsResponse)) return false;
    for (const request of targets) this.#errors.set(request, error);
    return true;
  }

  toServer(request: Request): Buffer {
    const { bytes } = request;
    if (/^(hello|ismaster)$/i.test(request.shape)) return attempt(() => withoutCompressors(bytes)) ?? bytes;
    return this.#errors.has(request) ? substituteFor(readSections(bytes), bytes.readInt32LE(4)) : bytes;
  }

  replace(input: Buffer): Replacement | null {
    const bytes = messageAt(input);
    if (bytes === null) return null;
    const request = this.#requests.get(bytes.readInt32LE(8))?.request;
    const error = request && this.#errors.get(request);
    if (request === undefined || error === undefined) return null;
    const hello = readSections(bytes);
    const fields = error.fields(readSections(request.bytes), request.role, hello);
    return { size: bytes.length, frame: errorReply(fields, hello, bytes.readInt32LE(8)) };
  }

  readResponse(input: Buffer, respond: (response: Response) => void): number {
    const bytes = messageAt(input);
    if (bytes === null) return 0;
    const exchange = this.#requests.get(bytes.readInt32LE(8));
    if (exchange === undefined) return bytes.length;
    const reply = bytes.readInt32LE(12) === OP.reply ? { ok: 1 } : readSections(bytes);
    this.#requests.delete(bytes.readInt32LE(8));
    this.inTransaction = exchange.isTransactional;
    respond({ request: exchange.request, ...resultOf(reply, this.#mask) });
    return bytes.length;
  }
}

/** A client compresses only with a compressor that the server has chosen from those in its handshake. */
function withoutCompressors(hello: Buffer): Buffer {
  const isQuery = hello.readInt32LE(12) === OP.query;
  if (!isQuery && hello.readUInt32LE(HEADER_BYTES) & FLAG.checksumPresent) return hello;
  // The flags are followed by a collection and two counts, or by the kind of the section.
  const start = isQuery ? hello.indexOf(0, HEADER_BYTES + 4) + 9 : HEADER_BYTES + 5;
  const end = start + hello.readInt32LE(start);
  const document = deserialize(hello.subarray(start, end), { promoteValues: false });
  const command: Document = document.$query ?? document;
  if (!command.compression?.some((name: string) => name !== 'none')) return hello;
  command.compression = [];
  const changed = Buffer.concat([hello.subarray(0, start), serialize(document), hello.subarray(end)]);
  changed.writeInt32LE(changed.length);
  return changed;
}

function requestOf(bytes: Buffer, command: Document, expectsResponse: boolean, mask?: Mask): Request {
  const name = Object.keys(command)[0] ?? '';
  let role = ROLES.find(([pattern]) => pattern.test(name))?.[1] ?? 'unknown';
  if (role === 'session') return sessionRequest(bytes, labelOf(name, mask), expectsResponse);
  const values = ARGUMENTS.filter((field) => field !== name && field in command).map((field) => json(command[field]));
  if (name === 'aggregate' && /"\$(out|merge)":/.test(values.join())) role = 'write';
  if (command.remove === true) role = 'delete';
  const collection: unknown = name === 'getMore' ? command.collection : command[name];
  const targets = typeof collection === 'string' ? [collection] : [];
  const shape = [name, ...targets].join(' ');
  const label = labelOf([shape, ...values].join(' '), mask);
  const accesses = accessesOf(name, command, role);
  return {
    bytes,
    text: values.join('\n'),
    label,
    shape,
    role,
    targets,
    expectsResponse,
    ...(!expectsResponse && { unacknowledged: UNACKNOWLEDGED }),
    accesses,
    database: command.$db,
    transactionId: 'autocommit' in command ? `${command.lsid?.id?.toString('hex')} ${command.txnNumber}` : null,
  };
}

/** A command that is not known to read or to add may change its collection. */
export function reachOf(request: Request): Reach[] {
  const { role, shape, database, bytes, accesses, targets } = request;
  if (accesses?.length !== 0 || !/write|delete|unknown/.test(role) || STATISTICS.test(shape))
    return reachOfAccesses(request);
  if (shape.startsWith('create') && !bytes.includes('expireAfterSeconds')) return [];
  if (!shape.startsWith('renameCollection')) return [{ database, table: targets[0] }];
  const { renameCollection, to } = readSections(bytes);
  return [renameCollection, to].map(String).map((table) => ({ database: table.split('.')[0], table }));
}

function accessesOf(verb: string, command: Document, role: Role): Access[] {
  const name = String(command[verb]);
  if (verb === 'bulkWrite') {
    return (command.nsInfo as { ns: string }[]).map(({ ns }) => {
      const dot = ns.indexOf('.');
      return { kind: 'script', database: ns.slice(0, dot), name: ns.slice(dot + 1) };
    });
  }
  if (verb === 'aggregate' && role === 'write') {
    const { $out, $merge } = command.pipeline.at(-1);
    const into = $out ?? $merge?.into ?? $merge;
    return [{ kind: 'script', database: into?.db, name: String(into?.coll ?? into) }];
  }
  if (typeof command[verb] !== 'string' || verb.startsWith('create')) return [];
  if (role !== 'write') return role === 'read' || role === 'delete' ? [{ kind: role, name }] : [];
  if (verb === 'insert') return [{ kind: 'insert', name }];
  const updates: Document[] = command.updates?.map(({ u }: Document) => u) ?? [command.update];
  return updates.map((update) => {
    if (Array.isArray(update)) return { kind: 'script', name };
    const increments = Object.keys({ ...update.$inc, ...update.$mul }).map((path) => path.split('.').at(-1)!);
    return { kind: Object.keys(update).join() === '$setOnInsert' ? 'claim' : 'set', name, increments };
  });
}

function resultOf(reply: Document, mask?: Mask): Omit<Response, 'request'> {
  const error = Number(reply.ok) === 1 ? (reply.writeErrors?.[0] ?? reply.writeConcernError) : reply;
  if (error) return { text: '', outcome: labelOf(`ERROR ${error.code} ${error.errmsg}`, mask), isError: true };
  const documents = reply.cursor?.firstBatch ?? reply.cursor?.nextBatch ?? (reply.value ? [reply.value] : []);
  const values = new ResponseText();
  for (const document of documents) if (!values.isFull) values.add(json(document));
  const count = reply.n ?? reply.lastErrorObject?.n ?? (reply.cursor ? documents.length : undefined);
  return {
    text: values.text,
    outcome: count === undefined ? 'OK' : counted(Number(count), 'document'),
    isError: false,
  };
}

function json(value: unknown): string {
  return JSON.stringify(value, function (this: Document, key, converted) {
    const original: unknown = this[key];
    if (original instanceof Binary) return textOfBytes(Buffer.from(original.value()));
    return typeof converted === 'bigint' ? String(converted) : converted;
  });
}

function messageAt(bytes: Buffer): Buffer | null {
  if (bytes.length < HEADER_BYTES || bytes.length < checkedSize(bytes.readInt32LE(), HEADER_BYTES)) return null;
  return bytes.subarray(0, bytes.readInt32LE());
}

/** The body of an OP_MSG, with its document sequences as array fields. */
function readSections(message: Buffer): Document {
  if (message.readInt32LE(12) !== OP.message) throw new Error('Unknown operation');
  const hasChecksum = (message.readUInt32LE(HEADER_BYTES) & FLAG.checksumPresent) !== 0;
  const cursor = new Cursor(hasChecksum ? message.subarray(0, -4) : message, HEADER_BYTES + 4);
  let body: Document = {};
  const sequences: Document = {};
  while (cursor.remaining > 0) {
    if (cursor.byte() === 0) {
      body = readDocument(cursor);
      continue;
    }
    const section = new Cursor(cursor.take(cursor.uintLE(4) - 4));
    const documents: Document[] = (sequences[section.cString()] = []);
    while (section.remaining > 0) documents.push(readDocument(section));
  }
  return { ...body, ...sequences };
}

function readDocument(cursor: Cursor): Document {
  const size = cursor.take(4);
  const bytes = Buffer.concat([size, cursor.take(size.readInt32LE() - 4)]);
  return deserialize(bytes, { useBigInt64: true, bsonRegExp: true });
}
