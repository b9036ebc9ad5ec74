/** What the service printed when it got its first messages. A retry loop soon pushes that out of an instance's last lines. */
import { isStackFrame, reportsError } from '../text/first-error.ts';
import { errorShapeOf, shortLogLine } from '../text/log-line.ts';

const LINES_MAX = 200;
const LINE_CHARACTERS_MAX = 2000;

export class EarlyOutput {
  /** From the first error after a delivery on. Masked. */
  readonly lines: string[] = [];
  /** How many errors followed a delivery, and when. An error that the service had also printed before is not one. */
  readonly errors = { count: 0, lastAtMs: -Infinity };
  /** Set once the first messages have worked. */
  isClosed = false;
  readonly #usual = new Set<string>();

  /** @param line Its level is read before it is masked. */
  note(line: string, masked: string, atMs: number, isAfterDelivery: boolean): void {
    if (this.isClosed || isStackFrame(line)) return;
    const { errors, lines } = this;
    if (reportsError(line)) {
      const shape = errorShapeOf(line.slice(0, LINE_CHARACTERS_MAX));
      if (!isAfterDelivery && this.#usual.size < LINES_MAX) this.#usual.add(shape);
      if (!isAfterDelivery || this.#usual.has(shape)) return;
      Object.assign(errors, { count: errors.count + 1, lastAtMs: atMs });
    }
    if (errors.count > 0 && lines.length < LINES_MAX) lines.push(shortLogLine(masked, LINE_CHARACTERS_MAX));
  }
}
