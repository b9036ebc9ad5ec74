/**
 * Builds Map keys such as `3:orders`, for a topic partition or a channel to a node.
 *
 * The strings are cached. V8 must flatten and hash a newly concatenated string before a Map lookup, whereas a reused
 * one is found immediately. Most requests name the same partitions as the previous one.
 *
 * Invariant: the cache is bounded and never changes a result.
 */
const REMEMBERED_MAX = 50_000;
/** Numbers come from peers, so a large one must not allocate a large array. */
const NUMBER_MAX = 10_000;

const remembered = new Map<string, string[]>();
let count = 0;

export function numberedName(name: string, number: number): string {
  let texts = remembered.get(name);
  const known = texts?.[number];
  if (known !== undefined) return known;
  const text = `${number}:${name}`;
  if (!(number >= 0 && number < NUMBER_MAX)) return text;
  if (count >= REMEMBERED_MAX) {
    remembered.clear();
    texts = undefined;
    count = 0;
  }
  if (texts === undefined) remembered.set(name, (texts = []));
  texts[number] = text;
  count += 1;
  return text;
}
