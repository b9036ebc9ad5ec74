/**
 * Translates text with a catalog of English templates, so that one piece of code decides what a plan says.
 *
 * | In a template | Matches                                                            |
 * |---------------|--------------------------------------------------------------------|
 * | `{n}`         | Numbers, units, flags and instance types, which stay as they are   |
 * | `{}`          | A phrase without punctuation, which is translated in turn          |
 * | `{*}`         | Any phrase, which is translated in turn                            |
 * | `{w}`         | One word, such as a topic name, which stays as it is               |
 * | `{@}`         | A name or the user's own text, which stays as it is                |
 * | `[s]`         | Optional letters                                                   |
 *
 * A translation refers to these as `{0}`, `{1}` and so on.
 *
 * Invariant: a sentence that the catalog does not cover stays in English. It is never dropped.
 */

export type Messages = Readonly<Record<string, string>>;

interface Template {
  /** One more than the slots, which are between them. */
  readonly literals: readonly string[];
  readonly slots: readonly string[];
  readonly translation: string;
}

const SLOT = /\{[nw*@]?\}/g;
const PUNCTUATION = /[,:] | \(/;
const SYMBOL =
  /^([^\s()]*\d([^\s()]*[^\s,:()])?|--[a-z-]+|[KMGTP]?i?(B|bit)(\/s)?|[×%]|ms|TLS|EBS|gzip|snappy|zstd|custom)$/;
const NEEDS_SPACE = /^(\p{Script=Han}[!-~]|[!-~]\p{Script=Han})$/u;
/** Bounds the backtracking. Only a long list of the user's names exceeds it. */
const SENTENCE_LENGTH_MAX = 1000;

function isSymbolic(text: string): boolean {
  const isName = (word: string, previous = ''): boolean =>
    /^(×|--provider|--instance)$/.test(previous) && !/[,:]$/.test(word);
  return text.split(' ').every((word, i, words) => SYMBOL.test(word) || isName(word, words[i - 1]));
}

function variantsOf(english: string): string[] {
  const optional = /\[(.*?)\]/;
  return optional.test(english) ? ['$1', ''].flatMap((each) => variantsOf(english.replace(optional, each))) : [english];
}

function templatesOf(messages: Messages): Template[] {
  return Object.entries(messages).flatMap(([english, translation]) =>
    variantsOf(english).map((each) => ({ literals: each.split(SLOT), slots: each.match(SLOT) ?? [], translation })),
  );
}

/** Puts a space between Chinese and Latin characters where two parts meet. */
function filled(translation: string, values: readonly string[]): string {
  return translation
    .split(/\{(\d)\}/)
    .map((part, i) => (i % 2 === 0 ? part : values[Number(part)]!))
    .reduce((text, part) => text + (NEEDS_SPACE.test(text.slice(-1) + part.charAt(0)) ? ' ' : '') + part);
}

/**
 * @param messages The template with the most words is tried first.
 * @param connectors Templates that only join phrases. They are tried last, in their order.
 */
export function translator(messages: Messages, connectors: Messages): (english: string) => string {
  const lengthOf = ({ literals }: Template): number => literals.join('').length;
  const templates = [...templatesOf(messages).sort((a, b) => lengthOf(b) - lengthOf(a)), ...templatesOf(connectors)];
  const known = new Map<string, string | null>();

  function slotValue(slot: string, text: string): string | null {
    if (slot === '{@}') return text;
    if (slot === '{w}') return /[ :]/.test(text) ? null : text;
    if (slot === '{n}') return isSymbolic(text) ? text : null;
    return slot === '{}' && PUNCTUATION.test(text) ? null : phrase(text);
  }

  /** Matches the template from its literal number `at`, and returns the values of the remaining slots. */
  function match(template: Template, text: string, at: number): string[] | null {
    const { literals, slots } = template;
    if (!text.startsWith(literals[at]!)) return null;
    const rest = text.slice(literals[at]!.length);
    if (at === slots.length) return rest === '' ? [] : null;
    for (let end = 1; end <= rest.length; end++) {
      const later = match(template, rest.slice(end), at + 1);
      const value = later && slotValue(slots[at]!, rest.slice(0, end));
      if (later !== null && value !== null) return [value, ...later];
    }
    return null;
  }

  function firstMatch(text: string): string | null {
    for (const template of templates) {
      const values = text.endsWith(template.literals.at(-1)!) ? match(template, text, 0) : null;
      if (values !== null) return filled(template.translation, values);
    }
    return isSymbolic(text) ? text : null;
  }

  function phrase(text: string): string | null {
    if (!known.has(text)) known.set(text, firstMatch(text));
    return known.get(text) ?? null;
  }

  function sentence(text: string): string {
    const body = text.replace(/\. ?$/, '');
    const translated = body.length > SENTENCE_LENGTH_MAX ? null : phrase(body);
    return translated === null ? text : translated + (body === text ? '' : '。');
  }

  return (english) =>
    english
      .replaceAll('\u00a0', ' ')
      .split(/(?<=\. )/)
      .map(sentence)
      .join('');
}
