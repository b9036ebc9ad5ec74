// Ranks texts for a query in English, Chinese or both.
//
// A query is split into terms: synonyms of the glossary, English words without their endings, and pairs of Chinese
// characters. A pair that spans two words only adds to the score, so 消费两次 finds a text that has 消费 and 两次 apart.
// A rare term counts more than a common one. An entry needs only most of the query, so that a whole question can be
// typed. One word is not enough: "bloom filter" must not find every filter.
const fold = (text) =>
  text
    .toLowerCase()
    .normalize('NFKC')
    .replace(/(?:\s|(?<!=)-)+/g, ' ');

/**
 * @param entries Each has `fields`, a list of `[weight, folded text]`.
 * @param synonyms Lists of words with the same meaning.
 * @returns A function from a query to the matching entries, best first.
 */
// biome-ignore lint/correctness/noUnusedVariables: search.js uses it
function ranker(entries, synonyms) {
  /** The share of the query, weighted by rarity, that an entry must contain. */
  const COVERAGE_MIN = 0.6;
  /** An entry with at most half of the query must have this much of it: two words, or four Chinese characters. */
  const PLACES_MIN = 4;
  /** The words that make a query a question. They say nothing about its subject. */
  const FILLER_EN = `how what does do is are can you your i it its to the a an of in on for and or with between vs apache
    avoid prevent ensure handle explain describe discuss concepts? role purpose significance works? use used using`;
  const FILLER_ZH = `怎么[办样]? 咋[办做]? 如何 避免 解决 防止 导致 什么是 是什么 有什么 有哪些 有哪几种 机制 原理 (?:核心|基本)?概念 面试题 问题
    说说 讲讲 谈谈 介绍 [说讲]?一下 了解 理解 对于 以及 [的吗呢了和]`;
  const anyOf = (words) => words.replace(/\s+/g, '|');
  const FILLER = new RegExp(`(?<!\\S)(?:${anyOf(FILLER_EN)})(?=[ ?,]|$)|${anyOf(FILLER_ZH)}`, 'g');
  // An English word matches from its start, so that "lag" does not find "flag". An abbreviation matches as a whole.
  const patternOf = (word) => {
    const escaped = word.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
    return /^[a-z]/.test(word) ? `(?<![a-z])${escaped}${word.length < 4 ? 's?(?![a-z])' : ''}` : escaped;
  };
  const stemOf = (word) => word.replace(/(?<=^[a-z]{4,})(?:ing|ed|es|e|s|y)$/, '');
  const segmenter = new Intl.Segmenter('zh', { granularity: 'word' });
  const groups = synonyms
    .map((words) => words.map(fold))
    .flatMap((words) => words.map((word) => ({ word, source: words.map(patternOf).join('|') })))
    .sort((a, b) => b.word.length - a.word.length);

  /** Each term covers some `places` of the query, which has `size` in all. A Chinese character takes one, a word two. */
  function termsOf(query) {
    const terms = [];
    let size = 0;
    const addWord = (source) => terms.push({ source, places: [size++, size++] });
    let rest = query;
    for (const { word, source } of groups) {
      const shorter = rest.replace(new RegExp(patternOf(word) + (/[a-z]$/.test(word) ? '[a-z]*' : ''), 'g'), ' ');
      if (shorter !== rest) addWord(source);
      rest = shorter;
    }
    const subject = rest.replace(FILLER, ' ');
    const words =
      (terms.length > 0 || subject.trim() !== '' ? subject : rest).match(/\p{sc=Han}+|\w+(?:(?:[./]|=-?)\w+)*/gu) ?? [];
    for (const word of words) {
      if (/^\w/.test(word)) {
        // The last word may be incomplete.
        const isLast = query.endsWith(word) && !entries.some(({ fields }) => weigh(fields, patternOf(word)) > 0);
        addWord(isLast && word.length < 4 ? `(?<![a-z])${word}` : patternOf(stemOf(word)));
      } else {
        const starts = new Set();
        for (const { segment, index } of segmenter.segment(word)) {
          starts.add(index);
          if (segment.length === 1)
            terms.push({ source: segment, places: [size + index], isOptional: query.length > 1 });
        }
        for (let at = 0; at < word.length - 1; at++)
          terms.push({
            source: word.slice(at, at + 2),
            places: [size + at, size + at + 1],
            isBonus: starts.has(at + 1),
          });
        size += word.length;
      }
    }
    return { terms, size };
  }

  /** The sum of the weights of the fields that match. Further matches in a field add a little. */
  const weigh = (fields, source) => {
    const pattern = new RegExp(source, 'g');
    return fields.reduce((sum, [weight, text]) => sum + weight * (text.match(pattern)?.length ?? 0) ** 0.2, 0);
  };

  return (text) => {
    const query = fold(text).trim();
    const { terms: all, size } = termsOf(query);
    const terms = all.flatMap(({ source, places, isOptional, isBonus }) => {
      const weights = entries.map(({ fields }) => weigh(fields, source));
      const count = weights.filter((weight) => weight > 0).length;
      const rarity = Math.log(1 + entries.length / (count + 1));
      return count === 0 && isOptional ? [] : { weights, places, rarity, share: isBonus ? 0 : rarity };
    });
    const total = terms.reduce((sum, { share }) => sum + share, 0);
    const scored = entries.flatMap((entry, at) => {
      const found = terms.filter(({ weights }) => weights[at] > 0);
      const covered = new Set(found.flatMap(({ places }) => places)).size;
      if (covered <= size / 2 && covered < PLACES_MIN) return [];
      const coverage = found.reduce((sum, { share }) => sum + share, 0) / total;
      const weight = found.reduce((sum, { weights, rarity }) => sum + weights[at] * rarity, 0) / total;
      return { entry, coverage, score: coverage * (weight + weigh(entry.fields, patternOf(query)) / 4) };
    });
    // No text may have most of a long question. The closest ones are then better than none.
    const best = Math.max(...scored.map(({ coverage }) => coverage));
    return scored
      .filter(({ coverage }) => coverage >= COVERAGE_MIN * Math.max(best, 0.5))
      .sort((a, b) => b.score - a.score)
      .map(({ entry }) => entry);
  };
}
