/** The client/server protocol of MySQL and MariaDB. A request is one packet. A compressed connection is opaque. */

import { BoundedMap } from '@mqlab/core/support/bounded-map.ts';
import { Cursor } from '../../protocols/cursor.ts';
import {
  canFail,
  checkedSize,
  type Protocol,
  type Replacement,
  type Request,
  type Response,
  type Session,
  sessionRequest,
  type TransientError,
} from '../../protocols/protocol.ts';
import {
  type Description,
  describe,
  describePrepared,
  parseStatement,
  type Value,
  withTable,
} from '../../protocols/sql.ts';
import { labelOf, type Mask } from '../../protocols/text.ts';
import { MysqlCompression } from './compression.ts';
import { DIALECT } from './dialect.ts';
import { ER_LOCK_DEADLOCK, MYSQL_ERRORS } from './errors.ts';
import { CLIENT, FLAGS_AT, tlsRequest } from './handshake.ts';
import { type Capabilities, type Prepared, type ResponseKind, ResponseReader } from './response.ts';
import { bytesForServer, type Command } from './substitutes.ts';
import { hasBit, queryText, readBinaryValue, readLength } from './values.ts';

const HEADER_BYTES = 4;
const PROTOCOL_VERSION = 10;
const MARIADB_CACHE_METADATA = 1 << 4;
const COM = {
  quit: 0x01,
  initDb: 0x02,
  query: 0x03,
  statistics: 0x09,
  ping: 0x0e,
  changeUser: 0x11,
  prepare: 0x16,
  execute: 0x17,
  sendLongData: 0x18,
  close: 0x19,
  reset: 0x1a,
  setOption: 0x1b,
  fetch: 0x1c,
  resetConnection: 0x1f,
  bulkExecute: 0xfa,
} as const;
/** MariaDB's clients execute a statement under this id before they know its real one. */
const LAST_PREPARED = 0xffffffff;
const PARAMETER_COUNT_AVAILABLE = 0x08;
const BULK_SENDS_TYPES = 0x80;
const STATEMENTS_MAX = 20_000;

export const protocol: Protocol = {
  name: 'mysql',
  speaksFirst: 'server',
  errors: MYSQL_ERRORS,
  servesOneCaller: true,
  tlsRequest,
  withoutCompression: () => new MysqlCompression(),
  matches(bytes) {
    if (bytes.length <= HEADER_BYTES) return bytes.subarray(2).every((byte) => byte === 0) ? 'maybe' : 'no';
    return bytes.readUInt16LE(2) === 0 && bytes[HEADER_BYTES] === PROTOCOL_VERSION ? 'yes' : 'no';
  },
  open: (mask) => new MysqlSession(mask),
};

class MysqlSession implements Session {
  inTransaction = false;
  continuesAs?: 'tls' | 'tcp';
  database: string | undefined;
  #offered: { readonly flags: number; readonly mariadb: number } | undefined;
  #capabilities: Capabilities | undefined;
  #sendsFile = false;
  #usesXa = false;
  #hiddenResponses = 0;
  readonly #commands = new WeakMap<Request, Command>();
  readonly #prepared = new BoundedMap<number, Prepared>(STATEMENTS_MAX);
  readonly #exchanges: { readonly request: Request; readonly reader: ResponseReader }[] = [];
  readonly #mask: Mask | undefined;

  constructor(mask?: Mask) {
    this.#mask = mask;
  }

  readRequest(input: Buffer): Request | null {
    const bytes = packetAt(input);
    if (bytes === null) return null;
    const cursor = new Cursor(bytes, HEADER_BYTES);
    if (this.#capabilities === undefined) return this.#readHandshake(bytes, cursor);
    // A command starts a new sequence. Other packets continue an authentication or a LOAD DATA LOCAL.
    if (this.#sendsFile) return this.#readFile(bytes, cursor);
    if (bytes[3] !== 0) return this.#expect(sessionRequest(bytes, 'authenticate'), 'authentication');
    const command = cursor.byte();
    const parts: Command = {};
    const request = (description: Description): Request => {
      const described = { ...description, bytes, expectsResponse: true };
      this.#commands.set(described, parts);
      return described;
    };
    switch (command) {
      case COM.query:
        return this.#expect(request(this.#readQuery(cursor, parts)), 'result');
      case COM.prepare: {
        const prepared = newPrepared(cursor.rest().toString(), this.database);
        this.#prepared.set(LAST_PREPARED, prepared);
        return this.#expect(request(describePrepared([prepared.statement], this.#mask)), 'prepare', prepared);
      }
      case COM.execute:
      case COM.bulkExecute: {
        const prepared = this.#statementAt(cursor);
        const rows =
          command === COM.execute ? [this.#readExecute(cursor, prepared, parts)] : readBulk(cursor, prepared);
        const executions = rows.map((values) => [prepared.statement, values] as const);
        return this.#expect(request(describe(executions, this.#mask)), 'result', prepared);
      }
      case COM.fetch:
        return this.#expect({ ...sessionRequest(bytes, 'FETCH'), role: 'read' }, 'rows', this.#statementAt(cursor));
      case COM.sendLongData: {
        const { longData } = this.#statementAt(cursor);
        const index = cursor.uintLE(2);
        longData.set(index, (longData.get(index) ?? '') + cursor.rest().toString());
        checkedSize(longData.get(index)!.length);
        return sessionRequest(bytes, 'send parameter', false);
      }
      case COM.close:
        this.#prepared.delete(cursor.uintLE(4));
        return sessionRequest(bytes, 'close statement', false);
      case COM.quit:
        return sessionRequest(bytes, 'disconnect', false);
      case COM.changeUser:
        this.database = databaseOfLogin(cursor);
        return this.#expect(sessionRequest(bytes, 'authenticate'), 'authentication');
      case COM.ping:
        return this.#expect(sessionRequest(bytes, 'ping'), 'result');
      case COM.initDb:
        this.database = cursor.rest().toString();
        return this.#expect(sessionRequest(bytes, 'reset'), 'result');
      case COM.reset:
      case COM.resetConnection:
        return this.#expect(sessionRequest(bytes, 'reset'), 'result');
      case COM.statistics:
      case COM.setOption:
        return this.#expect(sessionRequest(bytes, 'option'), 'packet');
      default:
        throw new Error('Unknown command');
    }
  }

  #expect(request: Request, kind: ResponseKind, prepared?: Prepared): Request {
    this.#exchanges.push({ request, reader: new ResponseReader(kind, this.#capabilities!, prepared) });
    return request;
  }

  #readHandshake(bytes: Buffer, cursor: Cursor): Request {
    const fixed = cursor.take(32);
    const flags = fixed.readUInt32LE() & this.#offered!.flags;
    const mariadb = fixed.readUInt32LE(28) & this.#offered!.mariadb;
    if ((flags & CLIENT.protocol41) === 0) throw new Error('The protocol is older than 4.1');
    this.#capabilities = {
      deprecatesEof: (flags & CLIENT.deprecateEof) !== 0,
      hasOptionalMetadata: (flags & CLIENT.optionalMetadata) !== 0 || (mariadb & MARIADB_CACHE_METADATA) !== 0,
      hasQueryAttributes: (flags & CLIENT.queryAttributes) !== 0,
    };
    if (cursor.remaining === 0 && flags & CLIENT.ssl) {
      this.continuesAs = 'tls';
      return sessionRequest(bytes, 'SSLRequest', false);
    }
    if (flags & CLIENT.connectWithDb) this.database = databaseOfLogin(cursor);
    if (flags & (CLIENT.compress | CLIENT.zstd)) this.continuesAs = 'tcp';
    return this.#expect(sessionRequest(bytes, 'connect'), 'authentication');
  }

  #readFile(bytes: Buffer, cursor: Cursor): Request {
    this.#sendsFile = cursor.remaining > 0;
    const text = cursor.rest().toString();
    const request: Request = { ...sessionRequest(bytes, 'LOAD DATA', !this.#sendsFile), role: 'write', text };
    return this.#sendsFile ? request : this.#expect(request, 'result');
  }

  #readQuery(cursor: Cursor, command: Command): Description {
    if (this.#capabilities!.hasQueryAttributes) {
      const count = readLength(cursor);
      readLength(cursor);
      this.#readParameters(cursor, newPrepared(''), count);
    }
    command.sql = cursor.rest();
    const statement = parseStatement(queryText(command.sql), DIALECT, this.database);
    this.#usesXa ||= /^xa /i.test(statement.shape);
    this.database = statement.database;
    const description = describe([[statement, []]], this.#mask);
    // Turning autocommit on commits the open transaction.
    const commits = this.inTransaction && /^set (@@)?(session[. ])?autocommit ?= ?(1|on|true)/i.test(description.label);
    return commits ? { ...description, role: 'commit' } : description;
  }

  /** The server rejects an unknown id. */
  #statementAt(cursor: Cursor): Prepared {
    return this.#prepared.get(cursor.uintLE(4)) ?? newPrepared('EXECUTE');
  }

  #readExecute(cursor: Cursor, prepared: Prepared, command: Command): Value[] {
    command.prepared = prepared;
    command.hasLongData = prepared.longData.size > 0;
    const flags = cursor.take(5)[0]!;
    const hasCount =
      this.#capabilities!.hasQueryAttributes &&
      cursor.remaining > 0 &&
      (prepared.parameterCount > 0 || (flags & PARAMETER_COUNT_AVAILABLE) !== 0);
    const count = hasCount ? readLength(cursor) : prepared.parameterCount;
    const values = this.#readParameters(cursor, prepared, count, command);
    prepared.longData.clear();
    return values;
  }

  #readParameters(cursor: Cursor, prepared: Prepared, count: number, command: Command = {}): Value[] {
    if (count === 0) return [];
    const nulls = cursor.take(Math.ceil(count / 8));
    const from = cursor.remaining;
    if (cursor.byte() === 1) {
      prepared.parameterTypes = cursor.list(count, () => {
        const type = cursor.uintLE(2);
        if (this.#capabilities!.hasQueryAttributes) cursor.take(readLength(cursor));
        return type;
      });
    }
    command.types = { from, to: cursor.remaining };
    return prepared.parameterTypes.map((type, index) => {
      const text = prepared.longData.get(index);
      if (text !== undefined) return { text, isNumber: false };
      return hasBit(nulls, index) ? null : readBinaryValue(cursor, type);
    });
  }

  fail(requests: readonly Request[], { name }: TransientError): boolean {
    const error = MYSQL_ERRORS.find((each) => each.name === name);
    // ROLLBACK does not end an XA transaction.
    if (error === undefined || (error.code === ER_LOCK_DEADLOCK && this.#usesXa)) return false;
    const targets = requests.filter((each) => canFail(error, each, true));
    if (targets.length === 0 || !targets.every((each) => this.#commands.has(each))) return false;
    for (const request of targets) this.#commands.get(request)!.error = withTable(error, request);
    return true;
  }

  toServer(request: Request): Buffer {
    const command = this.#commands.get(request);
    return command ? bytesForServer(request.bytes, command, this.#capabilities!.hasQueryAttributes) : request.bytes;
  }

  replace(input: Buffer): Replacement | null {
    const bytes = this.#hiddenResponses > 0 ? packetAt(input) : null;
    if (bytes === null) return null;
    this.#hiddenResponses--;
    return { size: bytes.length, frame: null };
  }

  readResponse(input: Buffer, respond: (response: Response) => void): number {
    const bytes = packetAt(input);
    if (bytes === null) return 0;
    const packet = bytes.subarray(HEADER_BYTES);
    const exchange = this.#exchanges[0];
    if (this.#offered === undefined) this.#readGreeting(new Cursor(packet, 1));
    else if (exchange?.reader.read(packet)) {
      const { request, reader } = this.#exchanges.shift()!;
      this.inTransaction = (reader.inTransaction ?? this.inTransaction) && reader.errorCode !== ER_LOCK_DEADLOCK;
      this.#hiddenResponses = this.#commands.get(request)?.hiddenResponses ?? 0;
      this.#sendsFile = packet[0] === 0xfb && /^load /i.test(request.shape);
      if (request.role === 'session' && reader.prepared?.id !== undefined)
        this.#prepared.set(reader.prepared.id, reader.prepared);
      const hasRowCount = !/begin|commit|rollback|session/.test(request.role) || !reader.outcome.startsWith('OK');
      const outcome = hasRowCount ? labelOf(reader.outcome, this.#mask) : 'OK';
      respond({ request, text: reader.rows.text, outcome, isError: reader.isError });
    }
    return bytes.length;
  }

  #readGreeting(cursor: Cursor): void {
    cursor.cString();
    const fixed = cursor.take(31);
    const flags = fixed.readUInt16LE(FLAGS_AT.low) | (fixed.readUInt16LE(FLAGS_AT.high) << 16);
    this.#offered = { flags, mariadb: flags & CLIENT.mysql ? 0 : fixed.readUInt32LE(27) };
  }
}

function packetAt(bytes: Buffer): Buffer | null {
  if (bytes.length < HEADER_BYTES) return null;
  const size = HEADER_BYTES + checkedSize(bytes.readUIntLE(0, 3));
  return bytes.length < size ? null : bytes.subarray(0, size);
}

/** It follows the user and the authentication data. */
function databaseOfLogin(cursor: Cursor): string | undefined {
  cursor.cString();
  cursor.take(readLength(cursor));
  return cursor.rest().toString().split('\0')[0] || undefined;
}

function newPrepared(sql: string, database?: string): Prepared {
  const statement = parseStatement(sql, DIALECT, database);
  const parameterCount = statement.parts.filter((part) => typeof part === 'number').length;
  return { statement, parameterCount, parameterTypes: [], columnTypes: [], longData: new Map() };
}

/** MariaDB's batch of executions. An indicator byte before each parameter is 0 if a value follows. */
function readBulk(cursor: Cursor, prepared: Prepared): Value[][] {
  if (cursor.uintLE(2) & BULK_SENDS_TYPES) {
    prepared.parameterTypes = cursor.list(prepared.parameterCount, () => cursor.uintLE(2));
  }
  if (prepared.parameterTypes.length === 0) return [[]];
  const rows: Value[][] = [];
  while (cursor.remaining > 0) {
    rows.push(prepared.parameterTypes.map((type) => (cursor.byte() === 0 ? readBinaryValue(cursor, type) : null)));
  }
  return rows;
}
