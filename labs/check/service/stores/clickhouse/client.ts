/** Runs the reader's queries over the protocol of the given port. Each has the `readonly` setting. */
import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { basicAuthorization, HttpClient } from '../http-client.ts';
import { CONNECT_TIMEOUT_MS, type Login, READ_TIMEOUT_MS } from '../store.ts';
import { encode, int32, whole } from './bytes.ts';
import { lineOf, parseLine } from './literal.ts';
import { CLIENT, readServerPacket, type ServerPacket, SINCE } from './packets.ts';

type Settings = readonly (readonly [name: string, value: number])[];

interface Transport {
  /** The values of a query's only column, a String without line breaks. One query runs at a time. */
  query(sql: string, settings: Settings): Promise<string[]>;
  close(): void;
}

class ServerError extends Error {
  readonly code: number;

  constructor(code: number, message: string) {
    const [summary] = message.replace(/^.*?DB::Exception: /, '').split(/\n|, e\.what\(\)| \(version /);
    super(`${summary!.replace(/\.$/, '')} (code ${code})`);
    this.code = code;
  }
}

export function hasCode(error: unknown, ...codes: number[]): error is Error {
  return error instanceof ServerError && codes.includes(error.code);
}

export const ACCESS_DENIED = 497;
const UNKNOWN_TABLE = 60;
/** READONLY and SETTING_CONSTRAINT_VIOLATION: the user's profile does not let a query change a setting. */
const FIXED_SETTING = [164, 452];
/** An incomplete block is decoded again when more of it arrives, so blocks must be small. */
const SETTINGS: Settings = [
  ['max_block_size', 8192],
  ['readonly', 1],
];

export class Client {
  readonly #transport: Transport;
  readonly #unavailable = new Set<string>();
  #settings = SETTINGS;

  constructor(login: Login) {
    const named = { ...login, user: login.user ?? 'default' };
    this.#transport = login.isHttp ? overHttp(named) : new NativeTransport(named);
  }

  /** @param source What follows FROM. */
  async lines(expressions: string, source: string): Promise<string[]> {
    try {
      return await this.#transport.query(`SELECT ${lineOf(expressions)} FROM ${source}`, this.#settings);
    } catch (error) {
      if (!hasCode(error, ...FIXED_SETTING) || this.#settings.length === 0) throw error;
      this.#settings = this.#settings.slice(1);
      return this.lines(expressions, source);
    }
  }

  async rows<T extends unknown[]>(expressions: string, source: string): Promise<T[]> {
    return (await this.lines(expressions, source)).map(parseLine) as T[];
  }

  /** Undefined if the server lacks this system table, or the user may not read it. */
  async optionalRows<T extends unknown[]>(expressions: string, source: string): Promise<T[] | undefined> {
    const [table] = source.split(' ', 1) as [string];
    if (this.#unavailable.has(table)) return undefined;
    return this.rows<T>(expressions, source).catch((error: unknown) => {
      if (!hasCode(error, UNKNOWN_TABLE, ACCESS_DENIED)) throw error;
      return void this.#unavailable.add(table);
    });
  }

  close(): void {
    this.#transport.close();
  }
}

function overHttp(login: Login): Transport {
  const client = new HttpClient(login);
  return {
    async query(sql, settings) {
      // Otherwise an error could follow the first rows, with the status 200.
      const path = `/?${['wait_end_of_query=1', ...settings.map((each) => each.join('='))].join('&')}`;
      const options = { headers: basicAuthorization(login), body: `${sql} FORMAT TabSeparatedRaw` };
      const { status, body } = await client.request('POST', path, options);
      if (status === 200) return body.toString('latin1').split('\n').slice(0, -1);
      const [message, code] = /Code: (\d+).*/.exec(body.toString()) ?? [];
      throw message === undefined ? new Error(`HTTP status ${status}`) : new ServerError(Number(code), message);
    },
    close: () => client.close(),
  };
}

const [NAME, REVISION] = ['mqlab', SINCE.textSettings];
const [INITIAL_QUERY, TCP, IMPORTANT, COMPLETE, UNCOMPRESSED] = [1, 1, 1, 2, 0];
const EMPTY_BLOCK = encode(CLIENT.data, '', 1, 0, 2, int32(-1), 0, 0, 0);
const PACKET_BYTES_MAX = 256 * 1024 * 1024;

class NativeTransport implements Transport {
  readonly #login: Login;
  #socket: Socket | undefined;
  #chunks!: AsyncIterator<Buffer>;
  #received: Buffer = Buffer.alloc(0);
  #revision = REVISION;

  constructor(login: Login) {
    this.#login = login;
  }

  async query(sql: string, settings: Settings): Promise<string[]> {
    try {
      const socket = this.#socket?.writable ? this.#socket : await this.#connect();
      socket.setTimeout(READ_TIMEOUT_MS).write(queryPacket(sql, settings, this.#revision));
      const lines: string[] = [];
      for (let packet = await this.#next(); packet.type !== 'end'; packet = await this.#next()) {
        if (packet.type === 'data') for (const line of packet.block.columns[0]?.values ?? []) lines.push(line);
      }
      return lines;
    } catch (error) {
      this.close();
      throw error;
    }
  }

  async #connect(): Promise<Socket> {
    const { host, port, tls, user, password = '' } = this.#login;
    const socket = tls
      ? connectTls({ host, port, ...tls, ...(!isIP(host) && { servername: host }) })
      : connect({ host, port });
    socket.setNoDelay().setTimeout(CONNECT_TIMEOUT_MS);
    socket.on('timeout', () => socket.destroy(new Error('The request timed out'))).on('error', () => {});
    [this.#socket, this.#chunks, this.#received] = [socket, socket[Symbol.asyncIterator](), Buffer.alloc(0)];
    socket.write(encode(CLIENT.hello, NAME, 1, 0, REVISION, '', user!, password));
    const hello = await this.#next().catch((error) =>
      error instanceof RangeError ? undefined : Promise.reject(error),
    );
    if (hello?.type !== 'hello') throw new Error('the server on this port is not ClickHouse');
    this.#revision = hello.revision;
    return socket;
  }

  async #next(): Promise<ServerPacket> {
    const format = { revision: this.#revision, encoding: 'latin1' } as const;
    for (;;) {
      const packet = whole(this.#received, (input) => readServerPacket(input, format));
      if (packet?.value.type === 'exception') throw new ServerError(packet.value.code, packet.value.message);
      if (packet !== null) {
        this.#received = this.#received.subarray(packet.size);
        return packet.value;
      }
      const { done, value } = await this.#chunks.next();
      if (done) throw new Error('the server has closed the connection');
      if (this.#received.length > PACKET_BYTES_MAX) throw new Error('a block is larger than 256 MiB');
      this.#received = Buffer.concat([this.#received, value]);
    }
  }

  close(): void {
    this.#socket?.destroy();
  }
}

/** `readQuery` in `packets.ts` is its decoder. */
function queryPacket(sql: string, settings: Settings, revision: number): Buffer {
  const client = [INITIAL_QUERY, '', '', '0.0.0.0:0', TCP, '', '', NAME, 1, 0, REVISION, ''];
  if (revision >= SINCE.versionPatch) client.push(0);
  const fields = settings.flatMap(([name, value]) =>
    revision >= SINCE.textSettings ? [name, IMPORTANT, String(value)] : [name, value],
  );
  return encode(CLIENT.query, '', ...client, ...fields, '', COMPLETE, UNCOMPRESSED, sql, EMPTY_BLOCK);
}
