/** Runs one of the system's tools that print a table, such as `ps` or `netstat`. */
import { execFile, spawnSync } from 'node:child_process';

const OPTIONS = { encoding: 'latin1', timeout: 10_000, maxBuffer: 64 * 1024 * 1024, windowsHide: true } as const;

export interface Listing<Row> {
  readonly command: readonly [string, ...string[]];
  parse(text: string): Row[];
}

/** Uses the first tool that prints a row. A system's tools depend on its version. */
export class Lister<Row> {
  #listings: readonly Listing<Row>[];

  constructor(listings: readonly Listing<Row>[]) {
    this.#listings = listings;
  }

  /** Empty if no tool works. */
  listSync(): Row[] {
    for (const listing of this.#listings) {
      const [program, ...args] = listing.command;
      const rows = this.#rowsOf(listing, spawnSync(program, args, OPTIONS).stdout ?? '');
      if (rows.length > 0) return rows;
    }
    return [];
  }

  async list(): Promise<Row[]> {
    for (const listing of this.#listings) {
      const [program, ...args] = listing.command;
      const text = await new Promise<string>((resolve) => {
        // Windows PowerShell waits for the end of its input.
        execFile(program, args, OPTIONS, (_, stdout) => resolve(stdout)).stdin?.end();
      }).catch(() => '');
      const rows = this.#rowsOf(listing, text);
      if (rows.length > 0) return rows;
    }
    return [];
  }

  #rowsOf(listing: Listing<Row>, text: string): Row[] {
    // The tables are ASCII, but `wmic` may write UTF-16 with a byte order mark.
    const rows = listing.parse(text.replace(/^\xff\xfe|[\0\r]/g, ''));
    if (rows.length > 0) this.#listings = [listing];
    return rows;
  }
}

export function columnsOf(text: string): string[][] {
  return text.split('\n').map((line) => line.trim().split(/\s+/));
}
