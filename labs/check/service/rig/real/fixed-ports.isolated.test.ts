import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import { text } from 'node:stream/consumers';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { expect, test } from 'vitest';
import type { Socket } from '../../network.ts';
import { parseDependency } from '../../stores/address.ts';
import { type Clients, serveFixedPort } from './fixed-ports.ts';

const hosts = ['127.0.0.1', ...(networkInterfaces().lo?.some(({ address }) => address === '::1') ? ['::1'] : [])];

test.runIf(process.platform === 'linux').for(hosts)(
  'on %s, each instance reaches its own proxy, and a --seed command the database',
  async (host, context) => {
    const database = createServer((socket) => socket.end('database')).listen(0, '127.0.0.1');
    context.onTestFinished(() => void database.close());
    await once(database, 'listening');
    const dependency = parseDependency('DB', `127.0.0.1:${(database.address() as AddressInfo).port}`);
    const port = (await freePorts(1))[0]!;
    const clients = { running: [] as Clients['running'], commandsRunning: 1 };
    context.onTestFinished(await serveFixedPort(dependency, port, clients));
    clients.running = ['first', 'second'].map((name) => ({
      child: spawn('sh', [
        '-c',
        `"$0" -e "net.connect(${port}, '${host}').pipe(process.stdout)"; exit`,
        process.execPath,
      ]),
      accept: (_, socket: Socket) => void socket.resume().end(name),
    }));
    const streams = [...clients.running.map(({ child }) => child.stdout!), connect(port, host)];
    expect(await Promise.all(streams.map(text))).toEqual(['first', 'second', 'database']);
    await expect(serveFixedPort(dependency, port, clients)).rejects.toThrow(
      `--dependency-port DB=${port}: cannot listen`,
    );
  },
);
