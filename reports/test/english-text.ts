/** Names of products and clients, and values that a setting, a header or a record has. They stay English. */
const KEPT = `English Java Scala Amazon Express Google Compute Engine Azure Piscina ioredis pg librdkafka kcat platformatic
  gzip snappy eager range round-robin roundrobin Stable sticky cooperative uniform none everysec always mandatory return expired delay work
  rejected maxlen read write put take acks orders amy ben eve`;

/**
 * A script that returns the English in the Chinese elements that match `selector`: texts, and the labels that only a
 * screen reader or a tooltip shows. It is a string, because this file has no DOM types.
 *
 * Code, and whatever has another `lang`, is left out. So are names, which are told by their form, as in `acks=all`, `ISR`
 * or `kafka-python`. A Chinese sentence may have three English words in a row. A label without any Chinese may have only
 * the terms that the Chinese answers use too, such as "leader".
 */
export const englishText = (selector: string): string => String.raw`(() => {
  const HAN = /\p{sc=Han}/u;
  const NAME = /^[a-z]+(?:-[a-z]+)+$|[\w/@$-]*(?:\w[._=/:@]+[\w*#-]|\d|[A-Za-z][A-Z]|--\w|\w[(\[])[\w./:=@[\]-]*/g;
  const runsOf = (text) => text.trim().replace(NAME, '·').match(/[A-Za-z][a-z'’-]+(?:,? +[A-Za-z][a-z'’-]*)*/g) ?? [];
  const wordsOf = (text) => text.match(/[a-z][a-z'’-]+/gi) ?? [];
  const textsIn = (root) => {
    const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
    const texts = [];
    while (walker.nextNode()) {
      const { data, parentElement: element } = walker.currentNode;
      const isLabName = element.hash?.endsWith('.' + data);
      const isRoutingKey = data === 'order' && element.matches('th');
      if (!isLabName && !isRoutingKey && !element.closest('pre, code, kbd, style, .synonyms')) texts.push([element, data, element.textContent]);
    }
    return texts;
  };
  const answers = [...document.querySelectorAll('.question[lang=zh] :is(h1, .say, .trap, .ask, .depth > p)')];
  const terms = new Set([
    ...wordsOf(${JSON.stringify(KEPT)}),
    ...answers.flatMap(textsIn).flatMap(([, text]) => (HAN.test(text) ? wordsOf(text) : [])),
  ]);
  const found = new Set();
  for (const root of document.querySelectorAll(${JSON.stringify(selector)})) {
    const labels = ['aria-label', 'title', 'placeholder', 'alt', 'label'].flatMap((name) =>
      [...root.querySelectorAll('[' + name + ']')].map((element) => [element, element.getAttribute(name)]));
    for (const [element, text, whole = text] of [...textsIn(root), ...labels]) {
      // The label of a parameter is the name that --set takes.
      if (element.closest('[lang]').lang !== 'zh' || element.matches('.parameter > :is(label, input)')) continue;
      const isEnglish = (words) =>
        words.length > 3 || words.filter((word) => !terms.has(word)).length > (HAN.test(whole) ? 1 : 0);
      if (runsOf(text).map(wordsOf).some(isEnglish)) found.add((root.id || root.dataset.anchor) + ': ' + text.trim());
    }
  }
  return [...found];
})()`;
