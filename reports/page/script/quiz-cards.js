// Builds the cards of a quiz round from the questions in the page. A topic has a main question, two follow-ups and one
// graded card: a prediction of its story, or else a verdict on one of its claims. Each card has a level in local storage,
// and a round prefers the lowest levels. A card has no text, so a round can continue in the other language.
// biome-ignore lint/correctness/noUnusedVariables: the quiz uses it
const quizCards = (() => {
  const FOLLOW_UPS = 2;
  /** A card that was almost known has the level 0, and each right answer adds 1. */
  const LEVEL = { missed: -1, unseen: 0.5 };

  const levels = () => {
    try {
      return JSON.parse(storage.get('quiz') ?? '{}') ?? {};
    } catch {
      return {}; // Ignore invalid data.
    }
  };
  const rightAnswers = (level) => Math.max(0, Math.floor(level) || 0);
  const claimsOf = (article) => article.querySelectorAll('.saying:not(.open)');

  /** Each right answer moves on to the topic's next story or claim. `turn` varies the first one between topics. */
  function gradedCard(article, levelOf, turn) {
    const key = `${article.dataset.key}.prediction`;
    const kind = prediction.stories.has(article.id) ? 'outcome' : claimsOf(article).length > 0 && 'verdict';
    return engine.isAvailable && kind ? [{ key, kind, turn: rightAnswers(levelOf({ key })) + turn }] : [];
  }

  function cardsOf(article, levelOf, turn) {
    const { key } = article.dataset;
    const followUps = [...article.querySelectorAll('.ask')]
      .map(({ dataset }) => ({ key: dataset.key, kind: 'follow-up' }))
      .sort((a, b) => levelOf(a) - levelOf(b));
    const weakCount = followUps.filter((card) => levelOf(card) < LEVEL.unseen).length;
    const asked = [
      { key, kind: 'main' },
      ...followUps.splice(0, Math.max(FOLLOW_UPS, weakCount)),
      ...gradedCard(article, levelOf, turn),
    ];
    const topic = { key, spare: followUps };
    for (const card of [...asked, ...followUps]) card.topic = topic;
    return asked;
  }

  return {
    /**
     * Starts with the cards that were missed or almost known, and then the topics whose main question is least known.
     * The sorts are stable, so ties keep the page order.
     */
    newRound(lang, keys) {
      const known = levels();
      const levelOf = ({ key }) => (typeof known[key] === 'number' ? known[key] : LEVEL.unseen);
      const weaknessOf = (card) => Math.min(levelOf(card), LEVEL.unseen);
      return [...document.querySelectorAll(`article.question[lang=${lang}]`)]
        .flatMap((article, at) => (keys.includes(article.dataset.key) ? [cardsOf(article, levelOf, at)] : []))
        .sort((a, b) => levelOf(a[0]) - levelOf(b[0]))
        .flat()
        .sort((a, b) => weaknessOf(a) - weaknessOf(b))
        .map((card, at, all) => ({ ...card, isOpening: card.topic !== all[at - 1]?.topic }));
    },
    /** A card with its text in one language, and the `title` and `address` of its topic. */
    inLanguage(card, lang) {
      const article = document.getElementById(anchorOf(card.topic.key, lang));
      const told = { ...card, address: article.id, title: article.querySelector('h1').textContent };
      const pick = (items) => items[card.turn % items.length];
      const spoken = ({ dataset }, front, back) => ({ ...told, terms: JSON.parse(dataset.terms), front, back });
      if (card.kind === 'outcome') return { ...told, ...pick(prediction.stories.get(article.id)) };
      if (card.kind === 'verdict') return { ...told, claim: pick(claimsOf(article)) };
      if (card.kind === 'main')
        return spoken(article, told.title, [...article.querySelector('.say').children, article.querySelector('.trap')]);
      const ask = article.querySelector(`.ask[data-key="${card.key}"]`);
      return spoken(ask, ask.firstElementChild.textContent, [...ask.children].slice(1));
    },
    /** `mark` is 0 for a missed card, 1 for almost and 2 for a known one. */
    remember({ key }, mark) {
      const known = levels();
      storage.set('quiz', JSON.stringify({ ...known, [key]: [LEVEL.missed, 0, rightAnswers(known[key]) + 1][mark] }));
    },
  };
})();
