/**
 * The fixture of the contract tests: two processes on one adapter, and a way to await promises in real or virtual time.
 */
import { spawn, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { secured } from '../network.ts';
import type { Ports } from '../ports.ts';
import { type RealPorts, realPorts } from '../real/ports.ts';
import { SimWorld } from '../sim/world.ts';
import { forHosts, testAuthority, tlsSettings } from './tls-stores.ts';

export interface ProcessPair {
  readonly server: Ports;
  readonly client: Ports;
  /** The host name by which the client reaches the server. */
  readonly serverHost: string;
  /** An empty directory on the server's disk. */
  readonly directory: string;
  run<T>(body: () => Promise<T>): Promise<T>;
  /**
   * Allows the server only `more` additional open files, or (null) restores the limit. Returns false if unsupported.
   */
  limitHandles(more: number | null): boolean;
  close(): void;
}

export type OpenProcessPair = () => ProcessPair;

interface RealProcessPair extends ProcessPair {
  readonly server: RealPorts;
}

export function realProcessPair(sendfile: 'auto' | 'off' = 'auto'): RealProcessPair {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'mqlab-ports-'));
  return {
    server: realPorts({ sendfile }),
    client: realPorts({ sendfile }),
    serverHost: '127.0.0.1',
    directory,
    run: (body) => body(),
    limitHandles: limitOwnHandles,
    close: () => fs.rmSync(directory, { recursive: true, force: true }),
  };
}

/** The real network over TLS, each side with a certificate. */
export function tlsProcessPair(): ProcessPair {
  const pair = realProcessPair();
  const authority = testAuthority();
  const over = ({ network }: RealPorts, name: string) => {
    const settings = tlsSettings(authority.issue(forHosts(name)), authority, { clientAuth: 'required' });
    return secured(network, { settings: () => settings });
  };
  return {
    ...pair,
    server: { ...pair.server, network: over(pair.server, 'server') },
    client: { ...pair.client, network: over(pair.client as RealPorts, 'client') },
  };
}

export function simProcessPair(seed = 1): ProcessPair {
  const world = new SimWorld({ seed });
  const server = world.process('server').ports;
  const client = world.process('client').ports;
  server.files.makeDirectory('/data');
  return {
    server,
    client,
    serverHost: 'server',
    directory: '/data',
    run: (body) => world.settle(body()),
    limitHandles(more) {
      world.process('server').handlesMax = more;
      return true;
    },
    close: () => {},
  };
}

/**
 * Limits this process's descriptor numbers with util-linux's prlimit. No process can be spawned once they are
 * exhausted, so the helper that restores the limit starts first and waits for a file to be deleted.
 */
function limitOwnHandles(more: number | null): boolean {
  if (process.platform !== 'linux') return false;
  if (more === null) return putLimitBack();
  const highest = Math.max(...fs.readdirSync('/proc/self/fd').map(Number));
  const hard = /^Max open files\s+\d+\s+(\d+)/m.exec(fs.readFileSync('/proc/self/limits', 'utf8'))![1];
  const limit = (soft: string | number): string => `prlimit --pid=${process.pid} --nofile=${soft}:${hard}`;
  if (spawnSync('sh', ['-c', limit(hard!)]).status !== 0) return false;
  fs.writeFileSync(waitsFor, '');
  const untilGone = `while [ -e "$0" ] && kill -0 ${process.pid}; do sleep 0.02; done; ${limit(hard!)}`;
  spawn('sh', ['-c', untilGone, waitsFor], { stdio: 'ignore' }).unref();
  return spawnSync('sh', ['-c', limit(highest + 1 + more)]).status === 0;
}

const waitsFor = path.join(os.tmpdir(), `mqlab-handles-${process.pid}`);

function putLimitBack(): boolean {
  if (!fs.existsSync(waitsFor)) return true;
  fs.unlinkSync(waitsFor);
  const cell = new Int32Array(new SharedArrayBuffer(4));
  for (let waits = 0; waits < 500; waits++) {
    Atomics.wait(cell, 0, 0, 10);
    try {
      const [, soft, hard] = /^Max open files\s+(\d+)\s+(\d+)/m.exec(fs.readFileSync('/proc/self/limits', 'utf8'))!;
      if (soft === hard) return true;
    } catch {
      // No descriptor is available yet.
    }
  }
  throw new Error('the open file limit was not restored');
}
