/** The stores that mqlab reads. To add one, write its directory and list its definition here. */

import { http } from '../protocols/http.ts';
import { http2 } from '../protocols/http2.ts';
import { tls } from '../protocols/opaque.ts';
import type { Protocol } from '../protocols/protocol.ts';
import { smtp } from '../protocols/smtp.ts';
import { clickhouse } from './clickhouse/definition.ts';
import type { Client, FileStore, ServerStore } from './definition.ts';
import { elasticsearch } from './elasticsearch/definition.ts';
import { mongodb } from './mongodb/definition.ts';
import { mysql } from './mysql/definition.ts';
import { postgresql } from './postgresql/definition.ts';
import { redis } from './redis/definition.ts';
import { s3 } from './s3/definition.ts';
import { sqlite } from './sqlite/definition.ts';

/** A bare `HOST:PORT` is probed in this order. If an address fits several, it is that of the first. */
export const SERVERS: readonly ServerStore[] = [redis, postgresql, mysql, mongodb, clickhouse, elasticsearch, s3];
export const FILE_STORE: FileStore = sqlite;

export const CLIENTS: readonly Client[] = [...SERVERS, FILE_STORE].flatMap(({ client }) => client ?? []);
/** The first that recognizes the first bytes of a connection gets it. */
export const PROTOCOLS: readonly Protocol[] = [
  ...new Set([...SERVERS.map((each) => each.protocol), http, http2, smtp, tls]),
];

export function protocolNamed(name: string | undefined): Protocol | undefined {
  return PROTOCOLS.find((each) => each.name === name);
}
