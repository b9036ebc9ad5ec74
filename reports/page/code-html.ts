/**
 * Renders code blocks. highlight.js runs when the page is built, so the page has only its spans, which `code.css`
 * colors. Code in a language without a grammar stays plain text.
 */
import { BoundedMap } from '@mqlab/core/support/bounded-map.ts';
import { escapeXml, printable } from '../escape.ts';
import { highlight } from './highlight.js';

/** Both languages, and a lesson and its evidence, show the same code. */
const highlighted = new BoundedMap<string, string>(2000);

/** A `<pre>` element. Commands wrap. Other code keeps its lines and scrolls, so it can take the keyboard focus. */
export function codeBlockHtml(code: string, language: string): string {
  const html = highlighted.cached(`${language} ${code}`, () => highlight(printable(code), language) ?? escapeXml(code));
  const isCommand = language === 'sh' && !/^ /m.test(code);
  return `<pre ${isCommand ? 'class="command"' : 'tabindex="0"'} data-syntax="${escapeXml(language)}"><code>${html}</code></pre>`;
}
