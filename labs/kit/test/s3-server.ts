/** A temporary SeaweedFS with its S3 gateway for a test, on free loopback ports. It checks signatures. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import aws4 from 'aws4';
import { isOnPath, startServerProcess } from './server-process.ts';

export const S3_LOGIN = { accessKeyId: 'lab-access', secretAccessKey: 'lab-secret-4711' };
const PARTS = ['master', 'volume', 'filer', 's3'];
const [POLL_MS, POLLS_MAX] = [100, 600];

/** The reason why no server can be started, or null. */
export function whyNoS3(): string | null {
  return isOnPath('weed')
    ? null
    : 'weed is not on the PATH. Run: micromamba create -p DIR -c conda-forge seaweedfs, and add DIR/bin to the PATH';
}

/** The URL has the login. The bucket `lab` exists. */
export async function startS3(): Promise<{ readonly url: string; stop(): Promise<void> }> {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-s3-'));
  const { accessKeyId: accessKey, secretAccessKey: secretKey } = S3_LOGIN;
  const identities = [{ name: 'lab', credentials: [{ accessKey, secretKey }], actions: ['Admin'] }];
  writeFileSync(join(directory, 's3.json'), JSON.stringify({ identities }));
  const ports = await freePorts(2 * PARTS.length);
  const command = [
    ...[
      'weed',
      `-logdir=${directory}`,
      'server',
      '-s3',
      '-s3.config=s3.json',
      `-dir=${directory}`,
      '-ip=127.0.0.1',
      '-ip.bind=127.0.0.1',
    ],
    ...PARTS.flatMap((part, at) => [`-${part}.port=${ports[2 * at]}`, `-${part}.port.grpc=${ports[2 * at + 1]}`]),
    ...['-s3.port.iceberg=0', '-s3.localSocket=s3.sock', '-filer.localSocket=filer.sock', '-master.telemetry=false'],
    ...['-master.peers=none', '-master.volumeSizeLimitMB=64', '-volume.max=10000'],
  ];
  const stop = await startServerProcess(command, 'Start Seaweed S3 API', directory, { cwd: directory });
  const url = `http://${accessKey}:${secretKey}@127.0.0.1:${ports.at(-2)}`;
  for (let polls = 0; !(await s3Request(url, 'PUT', '/lab').catch(() => undefined))?.ok; await sleep(POLL_MS)) {
    if (++polls < POLLS_MAX) continue;
    await stop();
    throw new Error('SeaweedFS did not create a bucket');
  }
  return { url, stop };
}

export function s3Request(url: string, method: string, path: string, body?: string | Buffer): Promise<Response> {
  const { host, origin } = new URL(url);
  const request = { service: 's3', host, method, path, body, headers: { 'content-type': 'application/octet-stream' } };
  const signed = aws4.sign(request, S3_LOGIN);
  return fetch(origin + signed.path, {
    method,
    headers: signed.headers as Record<string, string>,
    body: body as string,
  });
}
