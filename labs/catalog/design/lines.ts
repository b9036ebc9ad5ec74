/**
 * A file with one JSON value per line, which is the only storage of these queues.
 *
 * On opening, a line torn by a power loss is truncated with everything after it. `flush` had not completed for it.
 */
import type { File, Files } from '@mqlab/core/ports/files.ts';

export class Lines<Line> {
  readonly #files: Files;
  readonly #file: File;
  #isNew: boolean;

  constructor(files: Files, path: string) {
    this.#files = files;
    this.#isNew = !files.exists(path);
    this.#file = files.open(path, 'create');
  }

  /** Reads all complete lines. */
  read(): Line[] {
    const bytes = Buffer.alloc(this.#file.size);
    this.#file.readInto(bytes, 0);
    const lines: Line[] = [];
    let whole = 0;
    for (let end = bytes.indexOf('\n'); end >= 0; end = bytes.indexOf('\n', whole)) {
      try {
        lines.push(JSON.parse(bytes.toString('utf8', whole, end)) as Line);
      } catch {
        break;
      }
      whole = end + 1;
    }
    this.#file.truncate(whole);
    return lines;
  }

  append(line: Line): void {
    this.#file.append([Buffer.from(`${JSON.stringify(line)}\n`)]);
  }

  /** Fsyncs the lines and the directory entry. */
  async flush(): Promise<void> {
    await this.#file.flush();
    if (!this.#isNew) return;
    await this.#files.flushDirectory('.');
    this.#isNew = false;
  }
}
