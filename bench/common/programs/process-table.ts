/** The processes of a system that has no /proc. */
import { columnsOf, Lister, type Listing } from '@mqlab/core/ports/real/listing.ts';

export interface ProcessRow {
  readonly pid: number;
  readonly parent: number;
  /** Its process group. Windows has none. */
  readonly group?: number;
  /** When it started, in any unit. Windows still shows a parent that has exited, and may have reused its pid. */
  readonly started?: number;
}

export const PS: Listing<ProcessRow> = {
  command: ['ps', '-A', '-o', 'pid=', '-o', 'ppid=', '-o', 'pgid='],
  parse: (text) => numbersOf(text, 3).map(([pid, parent, group]) => ({ pid: pid!, parent: parent!, group: group! })),
};

const withStart = (text: string): ProcessRow[] =>
  numbersOf(text, 3).map(([started, parent, pid]) => ({ pid: pid!, parent: parent!, started: started! }));

/** It is the quickest, but new versions of Windows lack it. A date is followed by its time zone. */
export const WMIC: Listing<ProcessRow> = {
  command: ['wmic', 'process', 'get', 'CreationDate,ParentProcessId,ProcessId'],
  parse: (text) => withStart(text.replace(/[+-]\d+/g, '')),
};

export const POWERSHELL: Listing<ProcessRow> = {
  command: [
    'powershell',
    '-NoProfile',
    '-NonInteractive',
    '-Command',
    "Get-CimInstance Win32_Process | % { '{0} {1} {2}' -f $_.CreationDate.Ticks, $_.ParentProcessId, $_.ProcessId }",
  ],
  parse: withStart,
};

/** Wine knows no start times. */
const WINE_WMIC: Listing<ProcessRow> = {
  command: ['wmic', 'process', 'get', 'ParentProcessId,ProcessId'],
  parse: (text) => numbersOf(text, 2).map(([parent, pid]) => ({ pid: pid!, parent: parent! })),
};

export const processTable = new Lister(process.platform === 'win32' ? [WMIC, POWERSHELL, WINE_WMIC] : [PS]);

/** A process, its descendants, and the orphans in its process group. Parents come before their children. */
export function familyIn(table: readonly ProcessRow[], pid: number): number[] {
  const family = new Set(table.filter((each) => each.pid === pid || each.group === pid));
  for (const member of family)
    for (const each of table)
      if (each.parent === member.pid && (each.started ?? 0) >= (member.started ?? 0)) family.add(each);
  return [...new Set([pid, ...[...family].map((each) => each.pid)])];
}

function numbersOf(text: string, count: number): number[][] {
  return columnsOf(text)
    .filter((fields) => fields.length === count && fields.every((each) => /^[\d.]+$/.test(each)))
    .map((fields) => fields.map(Number));
}
