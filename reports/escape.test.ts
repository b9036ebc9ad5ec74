/** Tests escaping with the Markdown parser. Any input must render as that text, without markup. */
import { fc, test } from '@fast-check/vitest';
import MarkdownIt from 'markdown-it';
import { expect, test as vitest } from 'vitest';
import { csvField, escapeXml, markdownCellCode, markdownCode, markdownFence, markdownText } from './escape.ts';
import { markdownTable } from './markdown-blocks.ts';

const parser = new MarkdownIt({ html: true });
const nasty = fc
  .array(
    fc.oneof(
      fc.constantFrom(
        '`',
        '``',
        '|',
        '\\',
        '*',
        '_',
        '<b>',
        '<!--',
        '&amp;',
        '[a](b)',
        '![',
        '~~',
        '# ',
        '- ',
        '1. ',
        '> ',
        '\n',
        ' ',
        '$',
        '://',
        '=',
        '{{figure:x}}',
      ),
      fc.string({ unit: 'grapheme', maxLength: 4 }),
    ),
    { maxLength: 12 },
  )
  .map((parts) => parts.join(''));

/** The text with its whitespace collapsed. */
const oneLine = (text: string) =>
  text
    .replace(/\r\n/g, '\n')
    .replaceAll('\u0000', '\ufffd')
    // biome-ignore lint/suspicious/noControlCharactersInRegex: exactly these are replaced
    .replace(/[\u0001-\u0008\u000b-\u001f]/g, (control) => String.fromCharCode(0x2400 + control.charCodeAt(0)))
    .replaceAll('\u007f', '␡')
    .replace(/[\u0080-\u009f\ufffe\uffff]/g, '\ufffd')
    .replace(/\s+/g, ' ')
    .trim();

/** The rendered text, or undefined if there is any markup other than the allowed code span. */
function seen(markdown: string, leaf: 'text' | 'code_inline'): string | undefined {
  const tokens = parser.parse(markdown, {});
  const inline = tokens.filter((token) => token.type === 'inline');
  if (tokens.length !== 3 || inline.length !== 1 || tokens[0]?.type !== 'paragraph_open') return undefined;
  const children = inline[0]?.children ?? [];
  if (!children.every((child) => child.type === leaf || child.type === 'text_special' || child.content === ''))
    return undefined;
  return children.map((child) => child.content).join('');
}

test.prop([nasty])('markdownText() escapes any string so that Markdown renders it as plain text', (text) => {
  fc.pre(oneLine(text) !== '');
  expect(seen(markdownText(text), 'text')).toBe(oneLine(text));
});

test.prop([nasty])('markdownCode() turns any string into a single inline code span', (text) => {
  fc.pre(oneLine(text) !== '');
  expect(seen(markdownCode(text), 'code_inline')).toBe(oneLine(text));
});

test.prop([fc.array(fc.tuple(nasty, nasty), { minLength: 1, maxLength: 4 })])(
  'escaped text does not break table cells',
  (rows) => {
    const table = markdownTable(
      [{ name: 'a' }, { name: 'b' }],
      rows.map(([text, code]) => [markdownText(text), markdownCellCode(code)]),
    );
    const tokens = parser.parse(`${table}\n`, {});
    expect(tokens.filter((token) => token.type === 'td_open')).toHaveLength(rows.length * 2);
    expect(tokens.filter((token) => token.type === 'tr_open')).toHaveLength(rows.length + 1);
  },
);

test.prop([nasty])('markdownFence() wraps any string in a code block that the string cannot close', (text) => {
  const tokens = parser.parse(`${markdownFence(text, 'sh')}\n`, {});
  expect(tokens.map((token) => token.type)).toEqual(['fence']);
});

test.prop([nasty])('escaped XML contains no markup', (text) => {
  expect(escapeXml(text)).not.toMatch(/[<>"']|&(?!(?:amp|lt|gt|quot|#39);)/);
});

const linking = new MarkdownIt({ linkify: true });

vitest('terminal escapes, carriage returns and bidi overrides are replaced with visible symbols', () => {
  for (const escaped of [escapeXml, markdownText, markdownCode, markdownFence]) {
    const shown = escaped('a\u001b[31mb\rc\u202ed\u2066e');
    expect(shown).toContain('␛');
    expect(shown).toContain('␍');
    expect(shown).toContain('‹U+202E›');
    expect(shown).not.toMatch(/[\r\u202a-\u202e\u2066-\u2069]/);
  }
});

vitest.each([
  'https://example.com/a?b=c',
  'see http://example.com.',
  'www.example.com',
  'WWW.example.com',
  'me@example.com',
])('the bare URL in "%s" does not become a link', (text) => {
  const html = linking.render(`- ${markdownText(text)}\n`);
  expect(html).not.toContain('<a ');
  expect(html.replaceAll('\u2060', '')).toContain(text);
});

test.prop([nasty])('a CSV field has no control character but tabs and line feeds, and starts no formula', (text) => {
  expect(csvField(`\u001b[2J${text}\r\u0007`)).not.toMatch(/[^\P{Cc}\t\n]/u);
  expect(csvField(`=${text}`)).toMatch(/^"?'=/);
});
