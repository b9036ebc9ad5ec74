// The quiz, as a mock interview: a main question, two of its follow-ups, then the next main question. A known card moves
// up a level, and each round prefers the lowest levels. A missed card returns later in the round. Levels are kept in
// local storage.
(() => {
  const FOLLOW_UPS = 2;
  /** The number of other topics that pass before a card returns, by grade. */
  const TOPICS_BEFORE_RETURN = [1, 3];

  const levels = () => {
    try {
      return JSON.parse(storage.get('quiz') ?? '{}') ?? {};
    } catch {
      return {}; // Ignore invalid data.
    }
  };

  /** The cards of one question: the main card, then its follow-ups, least known first. */
  function topicOf(article, levelOf) {
    const title = article.querySelector('h1').textContent;
    const cardOf = ({ dataset }, front, back) => ({ key: dataset.key, terms: JSON.parse(dataset.terms), front, back });
    const answer = [...article.querySelector('.say').children, article.querySelector('.trap')];
    const followUps = [...article.querySelectorAll('.ask')]
      .map((ask) => ({ ...cardOf(ask, ask.firstElementChild.textContent, [...ask.children].slice(1)), context: title }))
      .sort((a, b) => levelOf(a) - levelOf(b));
    const asked = [{ ...cardOf(article, title, answer), isOpening: true }, ...followUps.splice(0, FOLLOW_UPS)];
    const topic = { address: article.id, asked, spare: followUps };
    for (const card of [...asked, ...followUps]) card.topic = topic;
    return topic;
  }

  /** Starts with the topics whose main question is least known. The sort is stable, so ties keep the page order. */
  function newRound(lang) {
    const known = levels();
    const levelOf = (card) => known[card.key] ?? 0;
    return [...document.querySelectorAll(`article.question[lang=${lang}]`)]
      .map((article) => topicOf(article, levelOf))
      .sort((a, b) => levelOf(a.asked[0]) - levelOf(b.asked[0]))
      .flatMap(({ asked }) => asked);
  }

  function termBox(term) {
    const label = document.createElement('label');
    label.append(Object.assign(document.createElement('input'), { type: 'checkbox' }), term);
    return label;
  }

  for (const quiz of document.querySelectorAll('.quiz')) {
    const part = (selector) => quiz.querySelector(selector);
    const [context, title, answer, terms, grades] = ['.context', 'h1', '.say', '.key-terms', '.grades'].map(part);
    const [show, more, skip, again] = ['show', 'more', 'skip', 'again'].map((name) => part(`[data-do=${name}]`));
    const { done, left, followUp, main, retry } = quiz.dataset;
    let queue;

    /** The position in the queue at which a later topic starts. */
    const startOfTopic = (later) => queue.flatMap((card, at) => (card.isOpening ? at : []))[later] ?? queue.length;
    const countTerms = () => {
      const boxes = [...terms.querySelectorAll('input')];
      part('output').textContent = `${boxes.filter((box) => box.checked).length} / ${boxes.length}`;
    };
    const turn = () => {
      const card = queue[0];
      const kind = card?.context ? followUp + card.context : main;
      context.textContent = card ? (card.isRetry ? `${retry} · ${kind}` : kind) : '';
      title.textContent = card?.front ?? done;
      answer.replaceChildren(...(card?.back ?? []).map((each) => each.cloneNode(true)));
      part('.boxes').replaceChildren(...(card?.terms ?? []).map(termBox));
      countTerms();
      part('.read').hash = card?.topic.address ?? '';
      for (const each of [answer, terms, grades, more]) each.hidden = true;
      for (const each of [show, skip, part('.read')]) each.hidden = !card;
      again.hidden = Boolean(card);
      part('.note').textContent = card ? `${queue.length} ${left}` : '';
    };
    const next = () => {
      turn();
      title.focus({ preventScroll: true });
      scrollTo(0, 0);
    };
    const reveal = () => {
      answer.hidden = false;
      terms.hidden = queue[0].terms.length === 0;
      grades.hidden = false;
      more.hidden = queue[0].isRetry || queue[0].topic.spare.length === 0;
      show.hidden = true;
      grades.querySelector('button').focus({ preventScroll: true });
    };
    const grade = (mark) => {
      const card = queue.shift();
      const known = levels();
      const level = known[card.key] ?? 0;
      known[card.key] = mark === 0 ? 0 : mark === 1 ? level : level + 1;
      storage.set('quiz', JSON.stringify(known));
      if (mark < 2)
        queue.splice(startOfTopic(TOPICS_BEFORE_RETURN[mark]), 0, { ...card, isOpening: false, isRetry: true });
      next();
    };
    const actions = {
      show: reveal,
      more: () => {
        queue.splice(1, 0, ...queue[0].topic.spare.splice(0));
        more.hidden = true;
        part('.note').textContent = `${queue.length} ${left}`;
      },
      skip: () => {
        const { topic } = queue[0];
        while (queue[0]?.topic === topic) queue.shift();
        next();
      },
      again: () => {
        queue = newRound(quiz.lang);
        next();
      },
    };

    quiz.addEventListener('shown', () => {
      if (queue?.length > 0) return;
      queue = newRound(quiz.lang);
      turn();
    });
    terms.addEventListener('change', countTerms);
    quiz.addEventListener('click', (event) => {
      const button = event.target.closest('button');
      if (button?.dataset.grade) grade(Number(button.dataset.grade));
      else actions[button?.dataset.do]?.();
    });
    document.addEventListener('keydown', (event) => {
      if (!quiz.classList.contains('on') || event.target.closest('input[type=search]')) return;
      if (event.key === ' ' && !show.hidden && !event.target.closest('button')) reveal();
      else if (!grades.hidden && /^[123]$/.test(event.key)) grade(Number(event.key) - 1);
      else return;
      event.preventDefault();
    });
  }
  // The initial section was shown before this listener was added.
  document.querySelector('.quiz.on')?.dispatchEvent(new CustomEvent('shown'));
})();
