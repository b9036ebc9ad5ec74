/**
 * The text by which an HTTP request counts as an effect.
 *
 * Invariant: of the headers, it contains only message ids. It may be shown, and any header can hold a credential.
 */
import type { Request } from '../protocols/protocol.ts';
import type { Messages } from './messages.ts';

/**
 * Returns the least decoded reading that shows the most ids, followed by the ids that it lacks.
 *
 * Headers count only if the URL and the body have no id. A correlation header can name another message of the batch.
 */
export function effectTextOf(
  { text, readings = [''] }: Pick<Request, 'text' | 'readings'>,
  messages: Messages,
): string {
  const found = readings.map((reading) => ({ reading, messages: messages.in(reading) }));
  const best = found.reduce((best, each) => (each.messages.length > best.messages.length ? each : best));
  const missing = new Set(best.messages.length > 0 ? found.flatMap((each) => each.messages) : messages.in(text));
  for (const message of best.messages) missing.delete(message);
  return [best.reading, ...[...missing].map(({ id }) => id)].join(' ');
}
