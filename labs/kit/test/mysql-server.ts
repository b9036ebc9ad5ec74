/** A temporary MySQL 8 or later for a test, on a free loopback port. Its TLS and authentication are the defaults. */
import { execFile } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { startServerProcess } from './server-process.ts';

export interface MysqlServer {
  /** `root` has no password. */
  readonly port: number;
  /** It has the certificates that the server has generated, such as `ca.pem`. */
  readonly dataDir: string;
  stop(): Promise<void>;
}

/** The reason why no server can be started, or null. The `mysqld` on the PATH may be MariaDB's. */
export function whyNoMysql(): string | null {
  return process.env.MQLAB_MYSQLD ? null : 'MQLAB_MYSQLD is not set to the mysqld of MySQL 8 or later';
}

export async function startMysql(): Promise<MysqlServer> {
  const mysqld = process.env.MQLAB_MYSQLD!;
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-mysql-'));
  const dataDir = join(directory, 'data');
  const common = [
    '--no-defaults',
    `--datadir=${dataDir}`,
    `--user=${userInfo().username}`,
    '--performance-schema=0',
    '--skip-log-bin',
    '--innodb-flush-method=nosync',
  ];
  await promisify(execFile)(mysqld, [...common, '--initialize-insecure']);
  const [port] = (await freePorts(1)) as [number];
  const network = ['--bind-address=127.0.0.1', `--port=${port}`, `--socket=${join(directory, 'socket')}`, '--mysqlx=0'];
  return {
    port,
    dataDir,
    stop: await startServerProcess([mysqld, ...common, ...network], 'ready for connections', directory),
  };
}
