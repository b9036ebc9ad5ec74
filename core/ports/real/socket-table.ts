/** The TCP sockets of a system that has no /proc. */
import { columnsOf, Lister, type Listing } from './listing.ts';

export interface SocketRow {
  readonly pid: number;
  /** `HOST:PORT`, with an IPv6 host in brackets. */
  readonly local: string;
  /** Absent for a listener. */
  readonly remote?: string;
}

/** A line has one field, and starts with its letter: `p` is a process, `n` the addresses of one of its sockets. */
export const LSOF: Listing<SocketRow> = {
  command: ['lsof', '-nPw', '-iTCP', '-sTCP:LISTEN,ESTABLISHED', '-Fpn'],
  parse(text) {
    let pid = 0;
    return text.split('\n').flatMap((line) => {
      if (line.startsWith('p')) pid = Number(line.slice(1));
      const [local = '', remote] = line.slice(1).split('->');
      return line.startsWith('n') ? rowOf(pid, local, remote) : [];
    });
  },
};

/** Windows translates the states, so a listener is told by its remote port. Only `SYN` is the same everywhere. */
export const NETSTAT: Listing<SocketRow> = {
  command: ['netstat', '-ano'],
  parse: (text) =>
    columnsOf(text).flatMap(([protocol, local = '', remote = '', ...rest]) => {
      const pid = Number(rest.pop());
      if (protocol !== 'TCP' || !(pid > 0) || rest.some((word) => word.includes('SYN'))) return [];
      return rowOf(pid, local, remote.endsWith(':0') ? undefined : remote);
    }),
};

export const socketTable = new Lister([process.platform === 'win32' ? NETSTAT : LSOF]);

function rowOf(pid: number, local: string, remote: string | undefined): SocketRow {
  const plain = (address: string): string => address.replace(/^\[::ffff:([\d.]+)\]/, '$1').replace(/%\w+\]/, ']');
  return { pid, local: plain(local), ...(remote !== undefined && { remote: plain(remote) }) };
}
