/** Lists the scalars of JSON with their positions. It is lenient, and also reads what Python, Ruby and Node.js print. */

export interface Literal {
  /** The keys and array indexes that lead to it. For a key, those of its object. */
  readonly path: readonly (string | number)[];
  /** As written, without its quotes. */
  readonly text: string;
  readonly start: number;
  readonly isKey?: boolean;
}

const TOKEN =
  /(?:b?("[^"\\]*(?:\\.[^"\\]*)*"|'[^'\\]*(?:\\.[^'\\]*)*')|([^\s"'{}[\](),:=]+))(\s*(?::|=>?))?|[{}[\](),]/dg;
/** A deeper value has the path of its innermost containers. */
export const PATH_LENGTH_MAX = 64;

export function literalsIn(text: string): Literal[] {
  const path: (string | number)[] = [];
  return [...text.matchAll(TOKEN)].flatMap(({ 0: token, 1: quoted, 2: bare, 3: colon, index, indices }) => {
    const last = path.at(-1);
    const own = quoted?.slice(1, -1) ?? bare;
    if (own === undefined) {
      if ('{[('.includes(token)) path.push(0);
      else if (token !== ',') path.pop();
      else if (typeof last === 'number') path.splice(-1, 1, last + 1);
      return [];
    }
    const literal = { text: own, start: quoted ? indices![1]![0] + 1 : index };
    if (colon === undefined) return { ...literal, path: path.slice(-PATH_LENGTH_MAX) };
    if (last !== undefined) path.splice(-1, 1, own);
    return { ...literal, path: path.slice(-PATH_LENGTH_MAX, -1), isKey: true };
  });
}
