/** Shows the lines in which a bug and its fix differ. */
import { structuredPatch } from 'diff';
import { markdownFence } from './escape.ts';

const CONTEXT_LINES = 3;

/**
 * A fenced `diff` block, or an empty string if the texts are the same. A line that is only indented differently counts
 * as unchanged, so code that the fix wraps in a transaction appears once.
 */
export function diffBlock(bugText: string, fixText: string): string {
  const terminated = (text: string): string => `${text.replaceAll('\r\n', '\n').trimEnd()}\n`;
  const options = { context: CONTEXT_LINES, ignoreWhitespace: true };
  const { hunks } = structuredPatch('bug', 'fix', terminated(bugText), terminated(fixText), '', '', options);
  if (hunks.length === 0) return '';
  const spaced = (line: string): string => `${line[0]} ${line.slice(1)}`.trimEnd();
  return markdownFence(hunks.map(({ lines }) => lines.map(spaced).join('\n')).join('\n  …\n'), 'diff');
}
