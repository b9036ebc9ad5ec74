/** The messages of PostgreSQL's simple query protocol: a type letter, a length and a body. */
import type { Row } from './database.ts';

const [INT8, TEXT] = [20, 25];

export function messageOf(type: string, body: string | Buffer): Buffer {
  const head = Buffer.from(`${type}\0\0\0\0`);
  const bytes = Buffer.concat([head, typeof body === 'string' ? Buffer.from(body) : body]);
  bytes.writeInt32BE(bytes.length - type.length, type.length);
  return bytes;
}

/** Returns a function that takes chunks, and returns the messages that they complete. */
export function messageReader(): (chunk: Buffer) => (readonly [type: string, body: Buffer])[] {
  let rest: Buffer = Buffer.alloc(0);
  return (chunk) => {
    const messages: [string, Buffer][] = [];
    rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    while (rest.length >= 5 && rest.length > rest.readInt32BE(1)) {
      const end = 1 + rest.readInt32BE(1);
      messages.push([String.fromCharCode(rest[0]!), rest.subarray(5, end)]);
      rest = rest.subarray(end);
    }
    return messages;
  };
}

/** A RowDescription and a DataRow for each row. All have the columns of the first. */
export function encodeRows(rows: readonly Row[]): Buffer[] {
  const columns = Object.entries(rows[0] ?? {});
  const listOf = (type: string, parts: Buffer[]): Buffer =>
    messageOf(type, Buffer.concat([Buffer.of(0, columns.length), ...parts]));
  const fields = columns.map(([name, value]) => {
    const field = Buffer.from(name + '\0'.repeat(19));
    field.writeInt32BE(typeof value === 'number' ? INT8 : TEXT, field.length - 12);
    return field;
  });
  const cellOf = (value: unknown): Buffer => {
    const cell = Buffer.from(`\0\0\0\0${value}`);
    cell.writeInt32BE(cell.length - 4);
    return cell;
  };
  const cellsOf = (row: Row): Buffer[] => columns.map(([name]) => cellOf(row[name]));
  return [listOf('T', fields), ...rows.map((row) => listOf('D', cellsOf(row)))];
}

export function decodeRow(description: Buffer, data: Buffer): Row {
  const row: Record<string, string | number> = {};
  for (let [field, cell] = [2, 2]; cell < data.length;) {
    const [nameEnd, cellEnd] = [description.indexOf(0, field), cell + 4 + data.readInt32BE(cell)];
    const text = data.toString('utf8', cell + 4, cellEnd);
    const isNumber = description.readInt32BE(nameEnd + 7) === INT8;
    row[description.toString('utf8', field, nameEnd)] = isNumber ? Number(text) : text;
    [field, cell] = [nameEnd + 19, cellEnd];
  }
  return row;
}
