import { visibleName } from '../../support/visible.ts';
import { widthOf } from '../../support/wrap.ts';

/**
 * Shows the progress of a long command on stderr: one updating line on a terminal, occasional plain lines in a pipe.
 *
 * On a terminal the elapsed time keeps ticking, even while a step reports nothing.
 */
export class Progress {
  private readonly stream: NodeJS.WriteStream;
  private readonly counter: (done: number, of: number) => string;
  private readonly beganMs = performance.now();
  private lastText = '';
  private lastLineMs = 0;
  private line: (() => string) | null = null;
  private timer: NodeJS.Timeout | null = null;

  /** @param counter Words the count at the end of a line in a pipe. */
  constructor(
    stream: NodeJS.WriteStream = process.stderr,
    counter = (done: number, of: number): string => ` (${done} of ${of})`,
  ) {
    this.stream = stream;
    this.counter = counter;
  }

  /** Reports `done` out of `of` steps. `of` is 0 if the total is unknown. */
  show(title: string, done: number, of: number, about: string): void {
    const note = visibleName(about);
    if (this.stream.isTTY) {
      const bar = of > 0 ? `${meter(done / of)} ` : '';
      this.line = () =>
        `${((performance.now() - this.beganMs) / 1000).toFixed(0).padStart(3)} s  ${bar}${title}  ${note}`;
      this.draw();
      this.timer ??= setInterval(() => this.draw(), DRAW_MS).unref();
      return;
    }
    const now = performance.now();
    const isEnd = of > 0 && done >= of;
    if (!isEnd && this.lastLineMs !== 0 && now - this.lastLineMs < PIPE_INTERVAL_MS) return;
    this.lastLineMs = now;
    const text = `${title}: ${note}${of > 1 ? this.counter(done, of) : ''}`;
    if (text === this.lastText) return;
    this.lastText = text;
    this.stream.write(`${text}\n`);
  }

  /** Erases the progress line, so that a result can be printed. */
  clear(): void {
    if (this.timer !== null) clearInterval(this.timer);
    this.timer = null;
    if (this.stream.isTTY && this.lastText !== '') this.stream.write('\r\u001b[2K');
    this.lastText = '';
  }

  private draw(): void {
    const width = Math.max(40, this.stream.columns || 80);
    let text = this.line!().slice(0, width - 1);
    // A line that wraps could not be erased.
    while (widthOf(text) >= width) text = text.slice(0, -1);
    if (text === this.lastText) return;
    this.lastText = text;
    this.stream.write(`\r\u001b[2K${text}`);
  }
}

const PIPE_INTERVAL_MS = 2000;
const DRAW_MS = 500;
const METER_CELLS = 20;

function meter(share: number): string {
  const full = Math.round(Math.min(1, Math.max(0, share)) * METER_CELLS);
  return `${'█'.repeat(full)}${'░'.repeat(METER_CELLS - full)}`;
}
