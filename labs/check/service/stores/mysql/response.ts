/** Follows the packets of one MySQL response, which has no length and no uniform last packet. */

import { Cursor } from '../../protocols/cursor.ts';
import type { Statement } from '../../protocols/sql.ts';
import { ResponseText } from '../../protocols/text.ts';
import { counted } from '../../text/words.ts';
import { readBinaryRow, readLength, readTextRow, UNSIGNED } from './values.ts';

export interface Capabilities {
  readonly deprecatesEof: boolean;
  /** A flag after the column count says whether the column definitions follow. */
  readonly hasOptionalMetadata: boolean;
  readonly hasQueryAttributes: boolean;
}

export interface Prepared {
  readonly statement: Statement;
  id?: number;
  parameterCount: number;
  parameterTypes: readonly number[];
  /** As the client sent them in an execution that the server did not get. */
  unsentTypes?: Buffer | undefined;
  columnTypes: number[];
  /** Parameters that were sent ahead with COM_STMT_SEND_LONG_DATA. */
  readonly longData: Map<number, string>;
}

export type ResponseKind = 'authentication' | 'prepare' | 'result' | 'rows' | 'packet';

const HEADER = { ok: 0x00, moreData: 0x01, localFile: 0xfb, eof: 0xfe, error: 0xff } as const;
const STATUS = { inTransaction: 0x01, moreResults: 0x08, cursorExists: 0x40 } as const;
const FAST_AUTHENTICATION_OK = 3;
const PROGRESS_REPORT = 0xffff;
const UNSIGNED_COLUMN = 0x20;

export class ResponseReader {
  readonly rows = new ResponseText();
  outcome = 'OK';
  isError = false;
  errorCode = 0;
  /** Undefined if the response had no status flags. */
  inTransaction: boolean | undefined;
  readonly prepared: Prepared | undefined;
  readonly #capabilities: Capabilities;
  #state: ResponseKind | 'definitions' | 'columns' | 'columns-end';
  #packetsLeft = 0;
  #rowCount = 0;

  constructor(kind: ResponseKind, capabilities: Capabilities, prepared?: Prepared) {
    this.#state = kind;
    this.#capabilities = capabilities;
    this.prepared = prepared;
  }

  /** Returns whether the packet is the last one. */
  read(packet: Buffer): boolean {
    if (packet[0] === HEADER.error) return this.#readError(packet);
    switch (this.#state) {
      case 'packet':
        return true;
      case 'authentication':
        if (packet[0] === HEADER.ok) this.inTransaction = false;
        return !(packet[0] === HEADER.moreData && packet.length === 2 && packet[1] === FAST_AUTHENTICATION_OK);
      case 'prepare':
        return this.#readPrepared(packet);
      case 'definitions':
        if (packet[0] !== HEADER.eof && this.#packetsLeft <= this.#rowCount) this.#addColumn(packet);
        return --this.#packetsLeft === 0;
      case 'result':
        return this.#readFirst(packet);
      case 'columns':
        this.#addColumn(packet);
        if (--this.#packetsLeft === 0) this.#endColumns();
        return false;
      case 'columns-end':
        this.#state = 'rows';
        return (packet.readUInt16LE(3) & STATUS.cursorExists) !== 0;
      case 'rows':
        return this.#readRow(packet);
    }
  }

  #readError(packet: Buffer): boolean {
    if (packet.readUInt16LE(1) === PROGRESS_REPORT) return false;
    this.errorCode = packet.readUInt16LE(1);
    this.outcome = `ERROR ${this.errorCode} ${packet.toString('utf8', 3).replace(/^#.{5}/, '')}`;
    this.isError = true;
    return true;
  }

  #readPrepared(packet: Buffer): boolean {
    const withEof = (count: number): number => (count === 0 || this.#capabilities.deprecatesEof ? count : count + 1);
    const prepared = this.prepared!;
    prepared.id = packet.readUInt32LE(1);
    prepared.parameterCount = packet.readUInt16LE(7);
    // The definitions of the columns are the last packets.
    this.#rowCount = withEof(packet.readUInt16LE(5));
    this.#packetsLeft = this.#rowCount + withEof(prepared.parameterCount);
    this.#state = 'definitions';
    return this.#packetsLeft === 0;
  }

  #readFirst(packet: Buffer): boolean {
    if (packet[0] === HEADER.localFile) return true;
    if (packet[0] === HEADER.ok) {
      const { affectedRows, status } = readOk(packet);
      this.outcome = `OK, ${counted(affectedRows, 'row')}`;
      return this.#endResult(status);
    }
    const cursor = new Cursor(packet);
    this.#packetsLeft = readLength(cursor);
    this.#rowCount = 0;
    this.#state = 'columns';
    if (this.#capabilities.hasOptionalMetadata && cursor.remaining > 0 && cursor.byte() === 0) this.#endColumns();
    else if (this.prepared) this.prepared.columnTypes = [];
    return false;
  }

  /** A definition ends with the type, two bytes of flags, the scale and two bytes of padding. */
  #addColumn(packet: Buffer): void {
    const isUnsigned = (packet.readUInt16LE(packet.length - 5) & UNSIGNED_COLUMN) !== 0;
    this.prepared?.columnTypes.push(packet.readUInt8(packet.length - 6) | (isUnsigned ? UNSIGNED : 0));
  }

  #endColumns(): void {
    this.#state = this.#capabilities.deprecatesEof ? 'rows' : 'columns-end';
  }

  #readRow(packet: Buffer): boolean {
    if (packet[0] === HEADER.eof) {
      this.outcome = counted(this.#rowCount, 'row');
      return this.#endResult(this.#capabilities.deprecatesEof ? readOk(packet).status : packet.readUInt16LE(3));
    }
    this.#rowCount++;
    if (this.rows.isFull) return false;
    const cursor = new Cursor(packet);
    const values = this.prepared ? readBinaryRow(cursor, this.prepared.columnTypes) : readTextRow(cursor);
    for (const value of values) this.rows.add(value?.text ?? '');
    return false;
  }

  #endResult(status: number): boolean {
    this.inTransaction = (status & STATUS.inTransaction) !== 0;
    this.#state = 'result';
    return (status & STATUS.moreResults) === 0;
  }
}

function readOk(packet: Buffer): { affectedRows: number; status: number } {
  const cursor = new Cursor(packet, 1);
  const affectedRows = readLength(cursor);
  readLength(cursor);
  return { affectedRows, status: cursor.uintLE(2) };
}
