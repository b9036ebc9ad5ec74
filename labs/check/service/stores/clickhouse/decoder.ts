/**
 * ClickHouse's native protocol. A connection runs one query at a time, and an INSERT takes two round trips:
 *
 *     client   Query, empty block            block, …, empty block
 *     server                        columns                          EndOfStream or Exception
 *
 * Each block is a write, and the end of the query is the response to all of them.
 *
 * To inject an error, the server gets a Ping in place of a query, or the empty block in place of the first one. The
 * client gets an Exception in place of the response. If it does not wait for an async insert, the server gets none of
 * its rows, and the INSERT succeeds.
 */

import { attempt } from '@mqlab/core/support/errors.ts';
import {
  canFail,
  type Match,
  type Protocol,
  type Replacement,
  type Request,
  type Response,
  type ServerSettings,
  type Session,
  type SettingValues,
  sessionRequest,
  type TransientError,
} from '../../protocols/protocol.ts';
import { type Statement, withTable } from '../../protocols/sql.ts';
import { labelOf, type Mask, ResponseText } from '../../protocols/text.ts';
import { acknowledgementOf, sessionAfter } from './async-insert.ts';
import { type Block, textOfBlock } from './block.ts';
import { encode, type Input, whole } from './bytes.ts';
import { type ClickhouseError, ERRORS } from './errors.ts';
import {
  CLIENT,
  END_OF_STREAM,
  exceptionPacket,
  NO_PROFILE_EVENTS,
  type Query,
  readData,
  readHello,
  readQuery,
  readServerPacket,
  type ServerPacket,
  SINCE,
} from './packets.ts';
import { dataStartOf, describeQuery, statementOf } from './statement.ts';

export const protocol: Protocol = {
  name: 'clickhouse',
  speaksFirst: 'client',
  errors: ERRORS,
  servesOneCaller: true,
  matches,
  open: (mask, settings = new Map()) => new NativeSession(mask, settings),
};

const NAME_BYTES_MAX = 1024;

/** A Hello has the type 0, the client's name, two numbers for its version, and a revision. */
function matches(bytes: Buffer): Match {
  const isHello = (input: Input): boolean => {
    if (input.byte() !== CLIENT.hello) return false;
    const length = input.varint();
    if (length === 0 || length > NAME_BYTES_MAX) return false;
    for (let at = 0; at < length; at++) if (input.byte() < 0x20) return false;
    input.skip('varint', 'varint');
    return Math.floor(input.varint() / 1000) === 54;
  };
  const found = attempt(() => whole(bytes, isHello));
  return found === null ? 'maybe' : found?.value ? 'yes' : 'no';
}

/** A query, from its first packet until the next query. */
interface Exchange {
  readonly statement: Statement;
  readonly isCompressed: boolean;
  /** As this client encodes it, with a valid checksum. */
  readonly emptyBlock: Buffer;
  readonly text: ResponseText;
  readonly acknowledgement: ReturnType<typeof acknowledgementOf>;
  /** An INSERT whose blocks follow when the server has listed the columns. */
  awaitsColumns: boolean;
  /** The first request that does work. */
  first?: Request;
  error?: ClickhouseError;
  rows: number;
  hasEnded?: true;
}

/** An unacknowledged INSERT with blocks has an injected error. */
function dropsBlocks({ error, acknowledgement, first }: Partial<Exchange> = {}): boolean {
  return error !== undefined && acknowledgement?.unacknowledged !== undefined && first?.bytes[0] === CLIENT.data;
}

class NativeSession implements Session {
  readonly inTransaction = false;
  database: string | undefined;
  readonly #mask: Mask | undefined;
  #expected: 'hello' | 'addendum' | 'packet' = 'hello';
  readonly #settings: ServerSettings;
  #sessionSettings: SettingValues | undefined;
  #user = '';
  #client = '';
  #revision = 0;
  #exchange: Exchange | undefined;
  readonly #exchanges = new WeakMap<Request, Exchange>();
  readonly #outstanding: Request[] = [];

  constructor(mask: Mask | undefined, settings: ServerSettings) {
    this.#settings = settings;
    this.#mask = mask;
  }

  readRequest(bytes: Buffer): Request | null {
    const request = whole(bytes, (input) => this.#read(input, () => bytes.subarray(0, input.at)))?.value ?? null;
    if (request?.expectsResponse) this.#outstanding.push(request);
    return request;
  }

  /** Changes state only after the packet's last byte. */
  #read(input: Input, consumed: () => Buffer): Request {
    if (this.#expected === 'hello') {
      const { client, revision, database, user } = readHello(input);
      this.#user = user;
      [this.#client, this.#revision, this.database] = [client, revision, database || undefined];
      this.#expected = 'packet';
      return sessionRequest(consumed(), 'Hello');
    }
    if (this.#expected === 'addendum') {
      input.skip('string');
      this.#expected = 'packet';
      return sessionRequest(consumed(), 'Hello', false);
    }
    const [type, revision, exchange] = [input.varint(), this.#revision, this.#exchange];
    if (type === CLIENT.ping) return sessionRequest(consumed(), 'Ping');
    if (type === CLIENT.cancel) return sessionRequest(consumed(), 'Cancel', false);
    let request: Request;
    if (type === CLIENT.query && this.#outstanding.length === 0)
      request = this.#onQuery(readQuery(input, revision), consumed());
    else if (type === CLIENT.data && exchange !== undefined)
      request = this.#onBlock(readData(input, { revision, isCompressed: exchange.isCompressed }), consumed(), exchange);
    else throw new RangeError(`Unexpected packet ${type}`);
    if (request.role === 'write') request = { ...request, ...this.#exchange!.acknowledgement };
    this.#exchanges.set(request, this.#exchange!);
    if (request.role !== 'session') this.#exchange!.first ??= request;
    return request;
  }

  #onQuery({ sql, isCompressed, settings, values, endAt }: Query, bytes: Buffer): Request {
    const start = dataStartOf(sql);
    const [statement, data] = [statementOf(sql.slice(0, start), this.database), sql.slice(start ?? sql.length)];
    const awaitsColumns = start !== undefined && /^[\s;]*$/.test(data);
    const emptyBlock = Buffer.from(bytes.subarray(endAt));
    const context = { server: this.#settings, user: this.#user, session: this.#sessionSettings, request: settings };
    const acknowledgement = start === undefined ? {} : acknowledgementOf(statement, context);
    this.#exchange = {
      statement,
      acknowledgement,
      isCompressed,
      emptyBlock,
      awaitsColumns,
      text: new ResponseText(),
      rows: 0,
    };
    if (awaitsColumns) return sessionRequest(bytes, labelOf(statement.shape, this.#mask));
    const description = describeQuery(statement, data, this.#mask);
    return { ...description, text: [description.text, ...values].join('\n'), bytes, expectsResponse: true };
  }

  #onBlock(block: Block, bytes: Buffer, { statement, first, hasEnded }: Exchange): Request {
    // The server skips the blocks that follow an exception.
    if (hasEnded) return sessionRequest(bytes, 'Data', false);
    if (block.rows > 0) return { ...describeQuery(statement, [block], this.#mask), bytes, expectsResponse: true };
    // Python's driver waits for the server's metrics after each block. So only the response to its empty block can be
    // lost after the INSERT has taken effect.
    return this.#awaitsMetrics && first !== undefined && block.columns.length === 0
      ? { ...sessionRequest(bytes, 'end of INSERT'), role: 'commit' }
      : sessionRequest(bytes, 'Data', false);
  }

  get #awaitsMetrics(): boolean {
    return this.#revision >= SINCE.eventsInInsert && this.#client.includes('python-driver');
  }

  readResponse(bytes: Buffer, respond: (response: Response) => void): number {
    const packet = this.#packetAt(bytes);
    const result = packet === null ? undefined : this.#onPacket(packet.value);
    if (result !== undefined) for (const request of this.#outstanding.splice(0)) respond({ ...result, request });
    return packet?.size ?? 0;
  }

  #packetAt(bytes: Buffer): { value: ServerPacket; size: number } | null {
    const format = { revision: this.#revision, isCompressed: this.#exchange?.isCompressed === true };
    return whole(bytes, (input) => readServerPacket(input, format));
  }

  /** Returns the response that the packet completes. */
  #onPacket(packet: ServerPacket): Omit<Response, 'request'> | undefined {
    const exchange = this.#exchange;
    const ok = { text: '', outcome: 'OK', isError: false };
    switch (packet.type) {
      case 'hello':
        this.#revision = packet.revision;
        if (packet.revision >= SINCE.addendum) this.#expected = 'addendum';
        return ok;
      case 'pong':
        return ok;
      case 'exception':
        if (exchange !== undefined) exchange.hasEnded = true;
        return { text: '', outcome: `error ${packet.code}`, isError: true };
      case 'other':
        return undefined;
    }
    if (exchange === undefined) throw new RangeError('A response without a query');
    const { statement, awaitsColumns, text, rows } = exchange;
    if (packet.type === 'data') {
      exchange.awaitsColumns = false;
      exchange.rows += packet.block.rows;
      if (packet.block.rows > 0 && !text.isFull) text.add(textOfBlock(packet.block));
      return awaitsColumns ? ok : undefined;
    }
    if (awaitsColumns) throw new RangeError('An INSERT has ended without its data');
    exchange.hasEnded = true;
    this.database = statement.database;
    this.#sessionSettings = sessionAfter(statement, this.#sessionSettings);
    return statement.role === 'read' ? { ...ok, text: text.text, outcome: rows === 1 ? '1 row' : `${rows} rows` } : ok;
  }

  fail(requests: readonly Request[], { name }: TransientError): boolean {
    const [error, exchange] = [ERRORS.find((each) => each.name === name), this.#exchange];
    if (error === undefined || exchange?.first === undefined || !canFail(error, exchange.first, false)) return false;
    // The server would store the blocks that it already has.
    if (exchange.error === undefined && !error.isAfterWork && !requests.includes(exchange.first)) return false;
    exchange.error ??= withTable(error, exchange.statement);
    return true;
  }

  toServer(request: Request): Buffer {
    const exchange = this.#exchanges.get(request);
    if (exchange?.error === undefined || exchange.error.isAfterWork) return request.bytes;
    if (dropsBlocks(exchange)) return request.role === 'write' ? Buffer.alloc(0) : request.bytes;
    if (request !== exchange.first) return Buffer.alloc(0);
    return request.bytes[0] === CLIENT.data ? exchange.emptyBlock : encode(CLIENT.ping);
  }

  interimResponseTo(request: Request): Buffer | undefined {
    const isDropped = request.role === 'write' && dropsBlocks(this.#exchanges.get(request));
    return isDropped && this.#awaitsMetrics ? NO_PROFILE_EVENTS : undefined;
  }

  replace(bytes: Buffer): Replacement | null {
    if (dropsBlocks(this.#exchange)) return null;
    const error = this.#exchange?.hasEnded ? undefined : this.#exchange?.error;
    const packet = error && this.#packetAt(bytes);
    if (!error || !packet) return null;
    const { size, value } = packet;
    if (value.type === 'end' || value.type === 'pong')
      return {
        size,
        frame: this.#exchange!.acknowledgement.unacknowledged
          ? END_OF_STREAM
          : exceptionPacket(error.code, error.message),
      };
    return error.isAfterWork || value.type === 'exception' ? null : { size, frame: null };
  }
}
