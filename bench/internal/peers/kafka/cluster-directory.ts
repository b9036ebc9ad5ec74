/**
 * The files of the Apache Kafka nodes in the directory that the user names.
 *
 * Invariant: only the files of nodes that `kafka-cluster.ts` created are overwritten or deleted. The directory itself
 * is deleted only if that program created it and it is empty.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { CLUSTER_ID, type KafkaSettings, propertiesText } from './node.ts';

const HEADER = '# Written by kafka-cluster.ts of mqlab.\n';
const DIRECTORY_EXISTED = '# The directory existed before.\n';

export const configOf = (dir: string, id: number): string => join(dir, `node-${id}.properties`);
export const pidFileOf = (dir: string, id: number): string => join(dir, `node-${id}.pid`);
export const logOf = (dir: string, id: number): string => join(dir, `node-${id}.log`);
export const dataOf = (dir: string, id: number): string => join(dir, `data-${id}`);

/** The configuration comes last, so that an interrupted deletion can be repeated. */
const pathsOf = (dir: string, id: number): string[] => [dataOf, logOf, pidFileOf, configOf].map((of) => of(dir, id));
const textOf = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');

/** The ids of the nodes that `kafka-cluster.ts` created. Earlier releases wrote no header, but the same cluster id. */
export function ownNodes(dir: string): readonly number[] {
  return (existsSync(dir) ? readdirSync(dir) : [])
    .flatMap((name) => /^node-(\d+)\.properties$/.exec(name)?.[1] ?? [])
    .map(Number)
    .filter(
      (id) =>
        textOf(configOf(dir, id)).startsWith(HEADER) ||
        textOf(join(dataOf(dir, id), 'meta.properties')).includes(`cluster.id=${CLUSTER_ID}`),
    )
    .sort((a, b) => a - b);
}

/**
 * Returns null if the node's process has exited, or its pid now belongs to another program.
 *
 * @throws UsageError if that is unknown. The node's files must not be deleted then.
 */
export function pidOf(dir: string, id: number): number | null {
  const pid = Number(textOf(pidFileOf(dir, id)));
  if (!(pid > 0)) return null;
  const { stdout } = spawnSync('ps', ['-ww', '-o', 'args=', '-p', String(pid)], { encoding: 'utf8' });
  if (stdout) return stdout.includes(configOf(dir, id)) ? pid : null;
  try {
    process.kill(pid, 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return null;
  }
  throw new UsageError(`Cannot tell whether node ${id} is running, because ps does not show process ${pid}.`);
}

/** @throws UsageError if a file of one of the nodes already exists. Nothing is written then. */
export function createNodes(dir: string, nodes: ReadonlyMap<number, KafkaSettings>): void {
  const paths = [...nodes.keys()].flatMap((id) => pathsOf(dir, id));
  const taken = paths.find((path) => lstatSync(path, { throwIfNoEntry: false }) !== undefined);
  if (taken !== undefined) throw new UsageError(`${taken} already exists. Use another directory.`);
  const header = mkdirSync(dir, { recursive: true }) === undefined ? HEADER + DIRECTORY_EXISTED : HEADER;
  for (const [id, settings] of nodes)
    writeFileSync(configOf(dir, id), header + propertiesText(settings), { flag: 'wx' });
}

export function deleteNodes(dir: string): void {
  const ids = ownNodes(dir);
  const isOwnDirectory = ids.some((id) => !textOf(configOf(dir, id)).includes(DIRECTORY_EXISTED));
  for (const path of ids.flatMap((id) => pathsOf(dir, id))) rmSync(path, { recursive: true, force: true });
  if (isOwnDirectory && readdirSync(dir).length === 0) rmdirSync(dir);
}
