// The result of a quiz round: the weak topics, as a list in the page and as a Markdown file with the answers.
// An answer is `{ card, mark }`. Only the first attempt at a card counts, and a mark below 2 makes its topic weak.
// biome-ignore lint/correctness/noUnusedVariables: the quiz uses it
const quizReport = (() => {
  const escaped = (text) => text.replace(/\s+/g, ' ').replace(/[\\`*_[\]<>&|~$]/g, '\\$&');
  const inner = (node) => [...node.childNodes].map(inline).join('');

  /** Links within the page become text, because the file is read without the page. */
  function inline(node) {
    if (node.nodeType === Node.TEXT_NODE) return escaped(node.data);
    if (node.matches('[aria-hidden]')) return '';
    if (node.matches('code')) return `\`${node.textContent}\``;
    if (node.matches('b, strong')) return `**${inner(node)}**`;
    if (node.matches('em')) return `*${inner(node)}*`;
    return node.matches('a[href^=http]') ? `[${inner(node)}](<${node.href}>)` : inner(node);
  }

  function block(element) {
    if (element.matches('pre')) return `\`\`\`${element.dataset.syntax}\n${element.textContent.trimEnd()}\n\`\`\``;
    if (!element.matches('ul, ol')) return `${element.matches('blockquote') ? '> ' : ''}${inner(element).trim()}`;
    const marker = (at) => (element.matches('ol') ? `${at + 1}.` : '-');
    return [...element.children].map((item, at) => `${marker(at)} ${inner(item).trim()}`).join('\n');
  }

  function answerOf({ story, lead, claim, back }) {
    if (story) return [lead ?? [], story.querySelector('ol'), story.querySelector('figcaption')].flat();
    return claim ? [...claim.children] : back;
  }

  /** The topics with the most missed cards come first. */
  function weakTopics(answers, words) {
    return [...new Set(answers.map(({ card }) => card.topic))]
      .map((topic) => {
        const own = answers.filter(({ card }) => card.topic === topic);
        const weak = own.filter(({ mark }) => mark < 2);
        return { topic: own[0].card, weak, count: words.review.replace('#', `${weak.length} / ${own.length}`) };
      })
      .filter(({ weak }) => weak.length > 0)
      .sort((a, b) => b.weak.length - a.weak.length);
  }

  function markdownOf(topics, words, date) {
    const cardBlocks = ({ card, mark }) => [
      `### ${card.kind === 'main' ? words.main : escaped(card.front ?? words[card.kind])}`,
      `*${words.marks.split('|')[mark]}*`,
      ...answerOf(card).map(block),
      ...(card.terms?.length ? [words.terms + escaped(card.terms.join(words.separator))] : []),
    ];
    const blocks = [
      `# ${words.report} · ${date}`,
      topics.map(({ topic, count }) => `- [ ] ${escaped(topic.title)} · ${count}`).join('\n'),
      ...topics.flatMap(({ topic, weak }) => [`## ${escaped(topic.title)}`, ...weak.flatMap(cardBlocks)]),
    ];
    return `${blocks.join('\n\n')}\n`;
  }

  /** Fills the quiz's `.result`. */
  function show(quiz, answers) {
    const result = quiz.querySelector('.result');
    const topics = weakTopics(
      answers.map(({ card, mark }) => ({ card: quizCards.inLanguage(card, quiz.lang), mark })),
      quiz.dataset,
    );
    result.hidden = answers.length === 0;
    result.querySelector('.weak').hidden = topics.length === 0;
    result.querySelector('.none').hidden = topics.length > 0;
    const items = topics.map(({ topic, count }) => {
      const item = document.createElement('li');
      const link = Object.assign(document.createElement('a'), { href: `#${topic.address}`, textContent: topic.title });
      item.append(link, Object.assign(document.createElement('small'), { textContent: count }));
      return item;
    });
    result.querySelector('ol').replaceChildren(...items);
    if (topics.length === 0) return;
    const save = result.querySelector('[download]');
    // Swedish dates are ISO dates, in the reader's time zone.
    const date = new Date().toLocaleDateString('sv');
    URL.revokeObjectURL(save.href);
    save.href = URL.createObjectURL(new Blob([markdownOf(topics, quiz.dataset, date)], { type: 'text/markdown' }));
    save.download = `mqlab-quiz-${date}.${quiz.lang}.md`;
  }

  return { show };
})();
