/**
 * A second protocol of the database, which mqlab cannot decode. A client connects for each write, logs in, and sends
 * one block of rows. Ids are unreadable in a block, as under TLS, or only its first is readable, as under LZ4.
 */
import type { Socket } from '../../../service/network.ts';
import { Connection } from '../connection.ts';
import type { Process } from '../process.ts';
import { insertOf } from './client.ts';
import type { Row } from './database.ts';

export const GREETING = 'blocks, version 1';

/** Inserts the rows whose ids are new. @throws ConnectionError */
export async function writeBlock(
  process: Process,
  table: string,
  rows: readonly Row[],
  { showsFirstId = false, onLogin = (): void => {} } = {},
): Promise<void> {
  const connection = new Connection(process, process.connect(process.env.DB!), String);
  const statements = rows.map((row) => `${insertOf(table, row)} ON CONFLICT (id) DO NOTHING`);
  const block = Buffer.from(JSON.stringify(statements)).reverse().toString('hex');
  try {
    await connection.request(GREETING);
    await connection.request('service, password');
    onLogin();
    await connection.request(`${showsFirstId ? rows[0]!.id : ''} :${block}`);
  } finally {
    connection.close();
  }
}

export async function serveBlock(socket: Socket, chunk: Buffer, run: (sql: string) => Promise<unknown>): Promise<void> {
  const block = String(chunk).split(':')[1];
  for (const sql of block === undefined ? [] : JSON.parse(String(Buffer.from(block, 'hex').reverse()))) await run(sql);
  if (socket.writable) socket.write('ok');
}
