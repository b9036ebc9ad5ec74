/**
 * Lets the proxy stream a large Fetch response of v16 or later, although it can end with broker addresses (KIP-951).
 *
 * The size of a frame is sent first, so the addresses of a streamed response cannot be rewritten. They are present only
 * if a partition failed. A response whose first bytes show such a failure is therefore not streamed. If the failure
 * comes later, the addresses get a tag that clients skip. Clients then find the new leader through Metadata.
 */
import { WireError } from '../../protocol/wire-error.ts';

const ENDPOINTS_TAG = 0;
const UNKNOWN_TAG = 127;
const ABORTED_TRANSACTION_BYTES = 16;

/** What the parser needs next: a number of bytes to skip, or the value of one byte. */
type Parser<Result = void> = Generator<number | 'byte', Result, number>;

/** Changes a piece of the frame in place. It must see all pieces in order, beginning with the first. */
export type PieceFilter = (piece: Buffer) => void;

/** Returns null if the response that begins with `start` should be gathered and rewritten. */
export function fetchFilter(start: Buffer): PieceFilter | null {
  const preview = new FetchScanner();
  if (preview.scan(start) >= 0 || preview.hasError) return null;
  const scanner = new FetchScanner();
  return (piece) => {
    const tagPosition = scanner.scan(piece);
    if (tagPosition >= 0) piece[tagPosition] = UNKNOWN_TAG;
  };
}

/** Follows the envelope of a response across pieces, and skips the record data. */
class FetchScanner {
  hasError = false;
  private readonly parser = this.response();
  private need = this.parser.next();

  /** Returns the position of the tag of the addresses, or -1 if it is not in this piece. */
  scan(piece: Buffer): number {
    let at = 0;
    while (this.need.done !== true && at < piece.length) {
      const { value } = this.need;
      if (value === 'byte') this.need = this.parser.next(piece[at++]!);
      else {
        const skipped = Math.min(value, piece.length - at);
        at += skipped;
        this.need = skipped < value ? { value: value - skipped } : this.parser.next(0);
      }
      if (this.need.done === true && this.need.value) return at - 1;
    }
    return -1;
  }

  /** Returns true right after the tag of the addresses, or false if there are none. */
  private *response(): Parser<boolean> {
    yield 4; // correlation id
    yield* taggedFields();
    yield 4 + 2 + 4; // throttle time, error code, session id
    for (let topics = yield* length(); topics > 0; topics--) {
      yield 16; // topic id
      for (let partitions = yield* length(); partitions > 0; partitions--) yield* this.partition();
      yield* taggedFields();
    }
    const tags = yield* varint();
    if (tags === 0) return false;
    if (tags > 1) throw new WireError(`cannot stream a Fetch response with ${tags} tagged fields`);
    return (yield 'byte') === ENDPOINTS_TAG;
  }

  private *partition(): Parser {
    yield 4; // index
    if ((yield 'byte') + (yield 'byte') !== 0) this.hasError = true;
    yield 3 * 8; // high watermark, last stable offset, log start offset
    for (let aborted = yield* length(); aborted > 0; aborted--) {
      yield ABORTED_TRANSACTION_BYTES;
      yield* taggedFields();
    }
    yield 4; // preferred read replica
    yield yield* length(); // records
    yield* taggedFields();
  }
}

function* varint(): Parser<number> {
  let value = 0;
  for (let shift = 0; shift < 35; shift += 7) {
    const byte = yield 'byte';
    value += (byte & 0x7f) * 2 ** shift;
    if (byte < 0x80) return value;
  }
  throw new WireError('a varint in a Fetch response is longer than 5 bytes');
}

/** The length of a compact array or byte field. Null counts as empty. */
function* length(): Parser<number> {
  return Math.max(0, (yield* varint()) - 1);
}

function* taggedFields(): Parser {
  for (let count = yield* varint(); count > 0; count--) {
    yield* varint();
    yield yield* varint();
  }
}
