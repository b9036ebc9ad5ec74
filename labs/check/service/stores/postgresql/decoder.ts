/**
 * PostgreSQL's frontend/backend protocol, version 3.
 *
 * A request is every message up to the one after which the client may wait: Query, Sync, Flush, an authentication
 * message or a COPY message. A response ends with ReadyForQuery, or after a Flush with the last expected message.
 */

import { BoundedMap } from '@mqlab/core/support/bounded-map.ts';
import { Cursor } from '../../protocols/cursor.ts';
import {
  canFail,
  checkedSize,
  type Match,
  matchPrefix,
  type Protocol,
  type Replacement,
  type Request,
  type Response,
  type Session,
  sessionRequest,
  type TransientError,
} from '../../protocols/protocol.ts';
import { describe, describePrepared, parseStatement, type Statement, type Value } from '../../protocols/sql.ts';
import { labelOf, type Mask, ResponseText } from '../../protocols/text.ts';
import { counted } from '../../text/words.ts';
import { DIALECT } from './dialect.ts';
import { type Failure, failureOf, MARKER, POSTGRES_ERRORS } from './errors.ts';
import { binaryCopyText, readValues } from './values.ts';

const CANCEL_REQUEST = 80877102;
const SSL_REQUEST = 80877103;
const GSSENC_REQUEST = 80877104;
const AUTHENTICATION_OK = 0;
const AUTHENTICATION_SASL_FINAL = 12;
/** For a client that never closes its statements. */
const STATEMENTS_MAX = 10_000;
/** The messages that complete a Parse, Bind, Close, Describe or Execute. */
const STEP_ENDS = '123TnCIs';
const UNKNOWN = parseStatement('EXECUTE', DIALECT);

interface Prepared {
  readonly statement: Statement;
  parameterTypes: readonly number[];
  columnTypes: readonly number[];
}

interface Portal {
  readonly prepared: Prepared;
  readonly values: readonly Value[];
  readonly formats: readonly number[];
}

/** A request whose response has not ended. */
interface Exchange {
  /** A COPY has two: the statement, and the end of its data. */
  readonly requests: Request[];
  readonly endsWith: 'ready' | 'steps' | 'authentication' | 'encryption';
  /** One for each message of the extended protocol that the server has yet to complete. */
  readonly steps: Partial<Portal>[];
  readonly rows: ResponseText;
  readonly outcomes: string[];
  error?: string;
}

export const protocol: Protocol = {
  name: 'postgresql',
  speaksFirst: 'client',
  errors: POSTGRES_ERRORS,
  servesOneCaller: true,
  encryption: { matches: matchEncryptionRequest, refusal: 'N' },
  matches(bytes) {
    if (bytes[0] !== 0 || (bytes[1] ?? 0) !== 0) return 'no';
    if (bytes.length < 8) return 'maybe';
    return [3, SSL_REQUEST >>> 16].includes(bytes.readUInt16BE(4)) ? 'yes' : 'no';
  },
  open: (mask) => new PostgresSession(mask),
};

/** SSLRequest or GSSENCRequest, which differ only in their last byte. */
function matchEncryptionRequest(bytes: Buffer): Match {
  if (bytes.length < 8) return matchPrefix(bytes, Buffer.from([0, 0, 0, 8, 0x04, 0xd2, 0x16, 0]));
  const isRequest = bytes.length === 8 && bytes.readInt32BE() === 8;
  return isRequest && [SSL_REQUEST, GSSENC_REQUEST].includes(bytes.readInt32BE(4)) ? 'yes' : 'no';
}

class PostgresSession implements Session {
  inTransaction = false;
  continuesAs?: 'tls';
  database: string | undefined;
  /** `pg_hba.conf` has rejected the login, as it does if it has only `hostssl` lines. */
  mayNeedEncryption = false;
  #hasStarted = false;
  #isAborted = false;
  readonly #executed = new WeakMap<Request, readonly Statement[]>();
  readonly #failures = new WeakMap<Request, Failure>();
  readonly #prepared = new BoundedMap<string, Prepared>(STATEMENTS_MAX);
  readonly #portals = new BoundedMap<string, Portal>(STATEMENTS_MAX);
  readonly #exchanges: Exchange[] = [];
  #copy: { readonly statement: Statement; readonly exchange: Exchange; readonly isSimple: boolean } | null = null;
  /** A write was executed before a Flush. Outside a transaction block, the next Sync commits it. */
  #hasUnsyncedWrite = false;
  /** After an error, the server discards messages until the next Sync. */
  #discardsAfter: string | undefined;
  readonly #mask: Mask | undefined;

  constructor(mask?: Mask) {
    this.#mask = mask;
  }

  readRequest(bytes: Buffer): Request | null {
    if (!this.#hasStarted) return this.#readStartup(bytes);
    const messages: [string, Cursor][] = [];
    for (let at = 0; at + 5 <= bytes.length;) {
      const type = String.fromCharCode(bytes[at]!);
      if (!'QSHpdcfXFPBDEC'.includes(type)) throw new Error('Unknown message type');
      const end = at + 1 + checkedSize(bytes.readInt32BE(at + 1), 4);
      if (end > bytes.length) break;
      messages.push([type, new Cursor(bytes.subarray(at + 5, end))]);
      at = end;
      const isLast = 'cf'.includes(type) ? this.#copy?.isSimple !== false : 'QSHpdXF'.includes(type);
      if (isLast) return this.#requestOf(bytes.subarray(0, end), messages);
    }
    return null;
  }

  #readStartup(bytes: Buffer): Request | null {
    if (bytes.length < 8 || bytes.length < checkedSize(bytes.readInt32BE(), 8)) return null;
    const packet = bytes.subarray(0, bytes.readInt32BE());
    if (matchEncryptionRequest(packet) === 'yes')
      return this.#expect(sessionRequest(packet, 'SSLRequest'), 'encryption');
    this.#hasStarted = true;
    if (packet.readInt32BE(4) === CANCEL_REQUEST) return sessionRequest(packet, 'CancelRequest', false);
    const fields = packet.toString('utf8', 8).split('\0');
    const parameter = (name: string): string | undefined =>
      fields.find((_, at) => at % 2 === 1 && fields[at - 1] === name);
    this.database = parameter('database') || parameter('user');
    return this.#expect(sessionRequest(packet, 'connect'), 'authentication');
  }

  #expect(request: Request, endsWith: Exchange['endsWith'], steps: Exchange['steps'] = []): Request {
    this.#exchanges.push({ requests: [request], endsWith, steps, rows: new ResponseText(), outcomes: [] });
    return request;
  }

  #requestOf(bytes: Buffer, messages: readonly [string, Cursor][]): Request {
    const [last, body] = messages.at(-1)!;
    if (last === 'p') return this.#expect(sessionRequest(bytes, 'authenticate'), 'authentication');
    if ('dcf'.includes(messages[0]![0])) return this.#copyRequest(bytes, messages[0]![0], body);
    const executions: [Statement, readonly Value[]][] = [];
    const parsed: Statement[] = [];
    const steps: Exchange['steps'] = [];
    for (const [type, cursor] of messages) {
      if (type === 'Q') executions.push([parseStatement(cursor.cString(), DIALECT), []]);
      else if (type === 'F') executions.push([UNKNOWN, []]);
      else if (type === 'P') parsed.push(this.#parse(cursor));
      else if (type === 'B') this.#bind(cursor);
      else if (type === 'C') this.#close(cursor);
      if (type === 'E') {
        const portal = this.#portals.get(cursor.cString());
        executions.push([portal?.prepared.statement ?? UNKNOWN, portal?.values ?? []]);
        steps.push(portal ?? {});
      } else if (type === 'D') steps.push(this.#described(cursor));
      else if ('PBC'.includes(type)) steps.push({});
    }
    const expectsResponse = last === 'H' ? steps.length > 0 : last !== 'X';
    let request = sessionRequest(bytes, last === 'X' ? 'disconnect' : 'Sync', expectsResponse);
    if (executions.length > 0) request = { ...request, ...describe(executions, this.#mask) };
    else if (parsed.length > 0) request = { ...request, ...describePrepared(parsed, this.#mask) };
    else if (last === 'S' && this.#hasUnsyncedWrite && !this.inTransaction) request = { ...request, role: 'commit' };
    this.#hasUnsyncedWrite = last === 'H' && (this.#hasUnsyncedWrite || /write|delete|unknown/.test(request.role));
    if (!expectsResponse) return request;
    this.#expect(request, last === 'H' ? 'steps' : 'ready', steps);
    this.#executed.set(
      request,
      executions.map(([statement]) => statement),
    );
    const copy = executions.find(([{ shape }]) => /\bcopy .* from stdin\b/i.test(shape))?.[0];
    if (copy !== undefined) this.#copy = { statement: copy, exchange: this.#exchanges.at(-1)!, isSimple: last === 'Q' };
    return request;
  }

  #parse(cursor: Cursor): Statement {
    const name = cursor.cString();
    const statement = parseStatement(cursor.cString(), DIALECT);
    const parameterTypes = cursor.list(cursor.uintBE(2), () => cursor.uintBE(4));
    this.#prepared.set(name, { statement, parameterTypes, columnTypes: [] });
    return statement;
  }

  #bind(cursor: Cursor): void {
    const name = cursor.cString();
    const prepared = this.#prepared.get(cursor.cString()) ?? {
      statement: UNKNOWN,
      parameterTypes: [],
      columnTypes: [],
    };
    const readFormats = (): number[] => cursor.list(cursor.uintBE(2), () => cursor.uintBE(2));
    const values = readValues(cursor, readFormats(), prepared.parameterTypes);
    this.#portals.set(name, { prepared, values, formats: readFormats() });
  }

  #close(cursor: Cursor): void {
    (cursor.take(1).toString() === 'S' ? this.#prepared : this.#portals).delete(cursor.cString());
  }

  #described(cursor: Cursor): Partial<Portal> {
    const isStatement = cursor.take(1).toString() === 'S';
    const name = cursor.cString();
    return { prepared: isStatement ? this.#prepared.get(name) : this.#portals.get(name)?.prepared };
  }

  #copyRequest(bytes: Buffer, type: string, body: Cursor): Request {
    const targets = this.#copy?.statement.targets ?? [];
    const label = labelOf(`COPY ${targets.join(', ')} (${{ d: 'data', c: 'done' }[type] ?? 'failed'})`, this.#mask);
    const request = { ...sessionRequest(bytes, label, false), targets };
    if (type === 'd') {
      const data = body.rest();
      return { ...request, role: 'write', text: binaryCopyText(data) ?? data.toString() };
    }
    // After an error, the server has already ended the COPY.
    const exchange = this.#exchanges.find((each) => each === this.#copy?.exchange);
    const endsWithSync = this.#copy?.isSimple === false;
    this.#copy = null;
    const expectsResponse = exchange !== undefined || endsWithSync;
    const end: Request = { ...request, role: type === 'c' ? 'write' : 'rollback', expectsResponse };
    if (exchange !== undefined) exchange.requests.push(end);
    else if (endsWithSync) this.#expect(end, 'ready');
    return end;
  }

  fail(requests: readonly Request[], { name }: TransientError): boolean {
    const error = POSTGRES_ERRORS.find((each) => each.name === name);
    let hasFailed = false;
    for (const request of requests) {
      if (error === undefined || !canFail(error, request, true)) continue;
      const failure = failureOf(request.bytes, this.#executed.get(request) ?? [], error);
      // The COMMIT of an aborted transaction is a ROLLBACK without an error.
      if (failure === null || (failure.isAtCommit && (hasFailed || this.#isAborted))) continue;
      this.#failures.set(request, failure);
      hasFailed = true;
    }
    return hasFailed;
  }

  toServer(request: Request): Buffer {
    return this.#failures.get(request)?.substitute ?? request.bytes;
  }

  replace(bytes: Buffer): Replacement | null {
    const exchange = this.#exchanges[0];
    const failure = exchange?.requests[0] && this.#failures.get(exchange.requests[0]);
    if (failure === undefined || bytes.length < 5) return null;
    const size = 1 + checkedSize(bytes.readInt32BE(1), 4);
    if (bytes.length < size) return null;
    const type = String.fromCharCode(bytes[0]!);
    if (type === 'E') return bytes.subarray(0, size).includes(MARKER) ? { size, frame: failure.response } : null;
    const endsStep = exchange!.steps.length > 0 ? STEP_ENDS.includes(type) : type === 'C';
    return endsStep && failure.stepsBefore-- <= 0 && failure.hiddenSteps-- > 0 ? { size, frame: null } : null;
  }

  readResponse(bytes: Buffer, respond: (response: Response) => void): number {
    const exchange = this.#exchanges[0];
    const finish = (): void => report(this.#exchanges.shift()!, respond, this.#mask);
    if (exchange?.endsWith === 'encryption') {
      if (bytes.toString('latin1', 0, 1) !== 'N') this.continuesAs = 'tls';
      finish();
      return 1;
    }
    if (bytes.length < 5) return 0;
    const size = 1 + checkedSize(bytes.readInt32BE(1), 4);
    if (bytes.length < size) return 0;
    const type = String.fromCharCode(bytes[0]!);
    const cursor = new Cursor(bytes.subarray(5, size));
    if (type === 'Z') {
      const status = cursor.take(1).toString();
      this.inTransaction = status !== 'I';
      this.#isAborted = status === 'E';
      // Requests that ended with Flush and were discarded after an error.
      while (this.#exchanges[0]?.endsWith === 'steps') {
        this.#exchanges[0].error ??= this.#discardsAfter;
        finish();
      }
      this.#discardsAfter = undefined;
      if (this.#exchanges.length > 0) finish();
    } else if (exchange !== undefined) {
      const isLast = this.#observe(exchange, type, cursor);
      if (isLast) finish();
      else if (type === 'G') report({ ...exchange, requests: exchange.requests.splice(0, 1) }, respond, this.#mask);
    }
    return size;
  }

  /** Returns whether the message ends the exchange without a ReadyForQuery. */
  #observe(exchange: Exchange, type: string, cursor: Cursor): boolean {
    const { prepared, formats = [] } = exchange.steps[0] ?? {};
    switch (type) {
      case 'R':
        return ![AUTHENTICATION_OK, AUTHENTICATION_SASL_FINAL].includes(cursor.int32BE());
      case 'E': {
        const fields = new Map<string, string>();
        while (cursor.remaining > 1) fields.set(cursor.take(1).toString(), cursor.cString());
        this.mayNeedEncryption = fields.get('C') === '28000' && fields.get('R') === 'ClientAuthentication';
        this.#discardsAfter = exchange.error = `ERROR ${fields.get('C')} ${fields.get('M')}`;
        return exchange.endsWith !== 'ready' || /FATAL|PANIC/.test(fields.get('V') ?? '');
      }
      case 't':
        if (prepared) prepared.parameterTypes = cursor.list(cursor.uintBE(2), () => cursor.uintBE(4));
        break;
      case 'T':
        if (prepared) prepared.columnTypes = cursor.list(cursor.uintBE(2), () => columnType(cursor));
        break;
      case 'D':
        if (exchange.rows.isFull) break;
        for (const value of readValues(cursor, formats, prepared?.columnTypes ?? []))
          exchange.rows.add(value?.text ?? '');
        break;
      case 'C': {
        const tag = cursor.cString().replace(/^SELECT (\d+)$/, (_, rows) => counted(Number(rows), 'row'));
        if (exchange.outcomes.length < 8) exchange.outcomes.push(tag);
        break;
      }
      case 'W':
        throw new Error('The replication protocol is not decoded');
    }
    if (STEP_ENDS.includes(type)) exchange.steps.shift();
    return exchange.endsWith === 'steps' && exchange.steps.length === 0;
  }
}

function report(
  { requests, rows, outcomes, error, endsWith }: Exchange,
  respond: (response: Response) => void,
  mask?: Mask,
): void {
  const outcome = labelOf(error ?? (outcomes.filter((each) => each !== 'BEGIN').join('; ') || 'OK'), mask);
  for (const request of requests) {
    // The server responds to the COMMIT of a failed transaction with ROLLBACK.
    const isError = error !== undefined || (request.role === 'commit' && outcomes.at(-1) === 'ROLLBACK');
    // What a Flush has executed can still be rolled back until the next Sync.
    const isOpen = endsWith === 'steps' && !isError && request.role !== 'commit' && request.role !== 'rollback';
    respond({ request, text: rows.text, outcome, isError, ...(isOpen && { endsTransaction: false }) });
  }
}

function columnType(cursor: Cursor): number {
  cursor.cString();
  return cursor.take(18).readUInt32BE(6);
}
