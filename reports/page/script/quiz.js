// The quiz, as a mock interview on the chosen topics. The reader grades spoken answers, and the page grades predictions.
// A missed card returns later in the round, which ends with the weak topics. `#quiz=ID,ID` chooses topics.
// The sections of both languages show the same round, which lasts until the reader starts another.
(() => {
  /** The number of other topics that pass before a card returns, by grade. */
  const TOPICS_BEFORE_RETURN = [1, 3];
  const PHONE_WIDTH_MAX = 640;
  const copy = (node) => node.cloneNode(true);
  let queue = [];
  let score = { right: 0, asked: 0 };
  /** The grade of the graded card that is shown. */
  let earned;
  /** The first attempt at each card of this round. */
  let answers = [];
  /** The topics of this round, and the section that shows it. */
  let topics;
  let current;

  function termBox(term) {
    const label = document.createElement('label');
    label.append(Object.assign(document.createElement('input'), { type: 'checkbox' }), term);
    return label;
  }

  /** A list of presets and one checkbox per topic. Both show the same selection, which is kept in local storage. */
  function topicPicker(picker, onChange) {
    const presets = picker.querySelector('select');
    const boxes = [...picker.querySelectorAll('input')];
    const chosen = () => boxes.flatMap((box) => (box.checked ? box.value : []));
    const choose = (list) => {
      for (const box of boxes) box.checked = list.split(',').includes(box.value);
      const isChosen = ({ value }) => value.split(',').toSorted().join() === chosen().toSorted().join();
      if (!isChosen(presets)) presets.value = [...presets.options].find(isChosen)?.value ?? '';
      storage.set('topics', chosen().length === boxes.length ? '' : chosen().join());
    };
    picker.addEventListener('change', ({ target }) => {
      if (target === presets && presets.value === '') picker.querySelector('details').open = true;
      else choose(target === presets ? presets.value : chosen().join());
      // The address would override this choice after a reload.
      history.replaceState(history.state, '', `#${picker.closest('.view').id}`);
      onChange();
    });
    return {
      chosen,
      /** Applies the address or the stored choice. */
      restore() {
        const { state } = linkOf();
        const isKnown = (id) => boxes.some(({ value }) => value === id);
        if (state && !state.split(',').every(isKnown)) picker.closest('.view').dispatchEvent(new Event('damaged'));
        choose(state || (storage.get('topics') ?? ''));
        if (chosen().length === 0) choose(presets.options[0].value);
      },
    };
  }

  for (const quiz of document.querySelectorAll('.quiz')) {
    const part = (selector) => quiz.querySelector(selector);
    const [context, title, scene, answer] = ['.context', 'h1', '.scene', '.say'].map(part);
    const [terms, grades, read] = ['.key-terms', '.grades', '.read'].map(part);
    const [show, more, skip, again, proceed, finish] = ['show', 'more', 'skip', 'again', 'next', 'finish'].map((name) =>
      part(`[data-do=${name}]`),
    );
    const choices = [...quiz.querySelectorAll('.actions .choices')];
    const words = quiz.dataset;
    const firstCard = () => queue[0] && quizCards.inLanguage(queue[0], quiz.lang);

    const picker = topicPicker(part('.picker'), () => start());
    /** The position in the queue at which a later topic starts. */
    const startOfTopic = (later) => queue.flatMap((card, at) => (card.isOpening ? at : []))[later] ?? queue.length;
    const countTerms = () => {
      const boxes = [...terms.querySelectorAll('input')];
      terms.querySelector('output').textContent = `${boxes.filter((box) => box.checked).length} / ${boxes.length}`;
    };
    const showProgress = () => {
      const left = queue.length > 0 && `${queue.length} ${words.left}`;
      const right = score.asked > 0 && `${words.score}${score.right} / ${score.asked}`;
      part('.note').textContent = [left, right].filter(Boolean).join(' · ');
    };
    /** The elements that a card shows before it is answered, and after. */
    const sidesOf = ({ story, lead, claim, back = [] }) => {
      if (claim) return [[copy(claim.firstElementChild)], [...claim.children].slice(1).map(copy)];
      if (!story) return [[], back.map(copy)];
      const asked = copy(story);
      prediction.conceal(asked, true);
      for (const each of asked.querySelectorAll('.player, .predict .choices')) each.remove();
      return [lead ? [copy(lead), asked] : [asked], []];
    };
    const turn = () => {
      const card = firstCard();
      current = quiz;
      earned = undefined;
      const kind = { main: words.main, 'follow-up': words.followUp }[card?.kind] ?? words.prediction;
      const heading = card && (card.kind === 'main' ? kind : kind + card.title);
      const [front, back] = sidesOf(card ?? {});
      context.textContent = card?.isRetry ? `${words.retry} · ${heading}` : (heading ?? '');
      title.textContent = card ? (card.front ?? words[card.kind]) : picker.chosen().length ? words.done : words.empty;
      scene.replaceChildren(...front);
      answer.replaceChildren(...back);
      part('.boxes').replaceChildren(...(card?.terms ?? []).map(termBox));
      countTerms();
      if (card) read.setAttribute('href', `#${card.address}`);
      for (const each of [answer, terms, grades, more, proceed]) each.hidden = true;
      for (const each of [skip, read]) each.hidden = !card;
      for (const each of choices) {
        each.hidden = each.dataset.kind !== card?.kind;
        prediction.reset(each);
      }
      show.hidden = !card?.front;
      finish.hidden = !card || answers.length === 0;
      quizReport.show(quiz, card ? [] : answers);
      again.hidden = Boolean(card) || picker.chosen().length === 0;
      showProgress();
    };
    /** On a phone, the header and the picker would take half of the screen. */
    const scrollToCard = () => (innerWidth <= PHONE_WIDTH_MAX ? context.scrollIntoView() : scrollTo(0, 0));
    const next = () => {
      turn();
      title.focus({ preventScroll: true });
      scrollToCard();
    };
    function start() {
      topics = picker.chosen().join();
      queue = quizCards.newRound(quiz.lang, picker.chosen());
      score = { right: 0, asked: 0 };
      answers = [];
      turn();
    }
    const reveal = () => {
      answer.hidden = false;
      terms.hidden = firstCard().terms.length === 0;
      grades.hidden = false;
      more.hidden = queue[0].isRetry || queue[0].topic.spare.length === 0;
      show.hidden = true;
      grades.querySelector('button').focus({ preventScroll: true });
      scrollToCard();
    };
    const grade = (mark) => {
      const card = queue.shift();
      if (mark !== undefined) {
        quizCards.remember(card, mark);
        if (!card.isRetry) answers.push({ card, mark });
      }
      if (mark < 2)
        queue.splice(startOfTopic(TOPICS_BEFORE_RETURN[mark]), 0, { ...card, isOpening: false, isRetry: true });
      next();
    };
    const predict = async (button) => {
      const card = queue[0];
      const isShown = () => queue[0] === card && current === quiz && button.disabled;
      const story = scene.querySelector('.story');
      const expected = story ? prediction.outcomesOf(story, quiz.lang) : [firstCard().claim.dataset.verdict];
      const isRight = await prediction.grade(button, expected, isShown);
      if (!isShown()) return;
      earned = isRight === undefined ? undefined : isRight ? 2 : 0;
      if (isRight !== undefined) score = { right: score.right + Number(isRight), asked: score.asked + 1 };
      if (story) prediction.conceal(story, false);
      answer.hidden = Boolean(story);
      proceed.hidden = false;
      proceed.focus({ preventScroll: true });
      (story?.querySelector('figcaption') ?? answer).scrollIntoView({ block: 'nearest' });
      showProgress();
    };
    /** A prediction that is already graded still counts. */
    const drop = (isDropped) => {
      if (!proceed.hidden) grade(earned);
      queue = queue.filter((card) => !isDropped(card));
      next();
    };
    const actions = {
      show: reveal,
      next: () => grade(earned),
      more: () => {
        queue.splice(1, 0, ...queue[0].topic.spare.splice(0));
        more.hidden = true;
        showProgress();
      },
      skip: () => {
        const { topic } = queue[0];
        drop((card) => card.topic === topic);
      },
      finish: () => drop(() => true),
      again: () => {
        start();
        next();
      },
    };

    quiz.addEventListener('shown', () => {
      picker.restore();
      if (picker.chosen().join() !== topics) start();
      // A prediction that was graded in the other language still counts.
      else if (current !== quiz && earned !== undefined) grade(earned);
      else if (current !== quiz) turn();
    });
    terms.addEventListener('change', countTerms);
    quiz.addEventListener('click', (event) => {
      const button = event.target.closest('button');
      if (button?.dataset.grade) grade(Number(button.dataset.grade));
      else if (button?.dataset.choice) predict(button);
      else actions[button?.dataset.do]?.();
    });
    document.addEventListener('keydown', (event) => {
      if (!quiz.classList.contains('on') || event.target.closest('input[type=search], .picker')) return;
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      const choice = part(`.actions .choices:not([hidden]) button:nth-child(${Number(event.key) || 0}):enabled`);
      if (event.key === ' ' && !show.hidden && !event.target.closest('button')) reveal();
      else if (!grades.hidden && /^[123]$/.test(event.key)) grade(Number(event.key) - 1);
      else if (choice) predict(choice);
      else return;
      event.preventDefault();
    });
  }
  // The initial section was shown before this listener was added.
  document.querySelector('.quiz.on')?.dispatchEvent(new CustomEvent('shown'));
})();
