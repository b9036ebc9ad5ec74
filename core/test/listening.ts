/** Finds the TCP ports on which processes accept connections from other machines. Without `/proc`, it finds none. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

const LISTEN = '0A';
/** 127.0.0.0/8, the same mapped to IPv6, and ::1, in little-endian words. */
const LOOPBACK = /^((0{16}FFFF0000)?\w{6}7F|0{24}01000000):/;

/** Includes the descendants of the processes. */
export function exposedPorts(pids: readonly number[]): number[] {
  return listeningPortsOf(pids).flatMap(({ port, isLoopback }) => (isLoopback ? [] : port));
}

export function listeningPortsOf(pids: readonly number[]): { port: number; isLoopback: boolean }[] {
  return pids.flatMap((pid) => {
    const read = (name: string): string => unlessGone(() => readFileSync(`/proc/${pid}/${name}`, 'utf8')) ?? '';
    const list = (name: string): string[] => unlessGone(() => readdirSync(`/proc/${pid}/${name}`)) ?? [];
    const open = new Set(list('fd').map((fd) => unlessGone(() => readlinkSync(`/proc/${pid}/fd/${fd}`))));
    const own = (read('net/tcp') + read('net/tcp6'))
      .split('\n')
      .map((line) => line.trim().split(/\s+/))
      .filter((row) => row[3] === LISTEN && open.has(`socket:[${row[9]}]`))
      .map((row) => ({ port: Number.parseInt(row[1]!.split(':')[1]!, 16), isLoopback: LOOPBACK.test(row[1]!) }));
    const children = list('task').flatMap((task) => read(`task/${task}/children`).match(/\d+/g) ?? []);
    return [...own, ...listeningPortsOf(children.map(Number))];
  });
}

function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
