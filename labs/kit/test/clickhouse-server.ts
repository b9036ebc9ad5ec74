/** A temporary ClickHouse server for a test, on free loopback ports. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { isOnPath, startServerProcess } from './server-process.ts';

/**
 * The user `default` has no password. `app` and the read-only `viewer` have `s3cret-pw`. The cluster `alone` is this
 * server, and `sharded` also has a shard that is down.
 */
export interface ClickhouseServer {
  /** The native protocol, with the empty database `lab`. */
  readonly url: string;
  readonly httpUrl: string;
  /** Runs statements in `lab`, and returns the output of the last. */
  run(...statements: string[]): Promise<string>;
  stop(): Promise<void>;
}

/** The reason why no server can be started, or null. */
export function whyNoClickhouse(): string | null {
  return isOnPath('clickhouse-server')
    ? null
    : 'clickhouse-server is not on the PATH. Run: apt-get install clickhouse-server, and add /usr/sbin to the PATH';
}

export async function startClickhouse(): Promise<ClickhouseServer> {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-clickhouse-'));
  const [port, httpPort, unusedPort] = (await freePorts(3)) as [number, number, number];
  const user = (name: string, password: string, profile: string): string =>
    `<${name}><password>${password}</password><profile>${profile}</profile><quota>default</quota>
      <networks><ip>127.0.0.1</ip></networks></${name}>`;
  const shard = (at: number): string => `<shard><replica><host>127.0.0.1</host><port>${at}</port></replica></shard>`;
  const config = join(directory, 'config.xml');
  writeFileSync(
    config,
    `<yandex>
      <logger><level>information</level><console>1</console></logger>
      <listen_host>127.0.0.1</listen_host><tcp_port>${port}</tcp_port><http_port>${httpPort}</http_port>
      <path>${directory}/</path><mark_cache_size>268435456</mark_cache_size><timezone>UTC</timezone>
      <remote_servers><alone>${shard(port)}</alone><sharded>${shard(port)}${shard(unusedPort)}</sharded></remote_servers>
      <users_config>${config}</users_config><quotas><default/></quotas>
      <profiles><default/><viewer><readonly>2</readonly></viewer></profiles>
      <users>
        ${user('default', '', 'default')}${user('app', 's3cret-pw', 'default')}${user('viewer', 's3cret-pw', 'viewer')}
      </users>
    </yandex>`,
  );
  // The watchdog of a recent version would be the process that is stopped, and not the server.
  const command = ['env', 'CLICKHOUSE_WATCHDOG_ENABLE=0', 'clickhouse-server', `--config-file=${config}`];
  const stop = await startServerProcess(command, 'Ready for connections', directory);
  const httpUrl = `http://127.0.0.1:${httpPort}/?database=lab`;
  await runOverHttp(new URL(httpUrl).origin, 'CREATE DATABASE lab');
  return { url: `clickhouse://127.0.0.1:${port}/lab`, httpUrl, run: (...all) => runOverHttp(httpUrl, ...all), stop };
}

/** Returns the output of the last statement. */
export async function runOverHttp(url: string, ...statements: string[]): Promise<string> {
  let output = '';
  for (const body of statements) {
    const response = await fetch(url, { method: 'POST', body });
    output = (await response.text()).trimEnd();
    if (!response.ok) throw new Error(output);
  }
  return output;
}
