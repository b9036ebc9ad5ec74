// The quiz. A known card moves up a level and comes later in the next round. A missed card drops to level 0 and is
// asked again in this round. Levels are kept in local storage.
(() => {
  for (const quiz of document.querySelectorAll('.quiz')) {
    const { lang } = quiz;
    const [title, answer, grades, note] = ['h1', '.say', '.grades', '.note'].map((part) => quiz.querySelector(part));
    const ask = quiz.querySelector('[data-do=show]');
    const cards = () =>
      [...document.querySelectorAll(`article.question[lang=${lang}]`)].flatMap((question) => [
        {
          key: question.dataset.key,
          front: question.querySelector('h1').textContent,
          back: [...question.querySelector('.say').children],
        },
        ...[...question.querySelectorAll('.ask')].map((follow) => ({
          key: follow.dataset.key,
          front: follow.querySelector('summary').textContent,
          back: [...follow.children].slice(1),
        })),
      ]);
    const levels = () => {
      try {
        return JSON.parse(storage.get('quiz') ?? '{}') ?? {};
      } catch {
        return {}; // Ignore invalid data.
      }
    };
    let queue;

    const turn = () => {
      const card = queue[0];
      title.textContent = card?.front ?? quiz.dataset.done;
      answer.replaceChildren(...(card?.back ?? []).map((part) => part.cloneNode(true)));
      answer.hidden = true;
      grades.hidden = true;
      ask.hidden = !card;
      note.textContent = card ? `${queue.length} ${quiz.dataset.left}` : '';
    };
    const reveal = () => {
      answer.hidden = false;
      grades.hidden = false;
      ask.hidden = true;
      grades.querySelector('button').focus({ preventScroll: true });
    };
    const grade = (mark) => {
      const card = queue.shift();
      const known = levels();
      const level = known[card.key] ?? 0;
      known[card.key] = mark === 0 ? 0 : mark === 1 ? level : level + 1;
      storage.set('quiz', JSON.stringify(known));
      if (mark < 2) queue.splice(mark === 0 ? 3 : 8, 0, card);
      turn();
      title.focus({ preventScroll: true });
    };

    quiz.addEventListener('shown', () => {
      if (queue?.length > 0) return;
      const known = levels();
      // Ask the least known cards first. The sort is stable, so ties keep the page order.
      queue = cards().sort((a, b) => (known[a.key] ?? 0) - (known[b.key] ?? 0));
      turn();
    });
    quiz.addEventListener('click', (event) => {
      const button = event.target.closest('button');
      if (button === ask) reveal();
      else if (button?.dataset.grade) grade(Number(button.dataset.grade));
    });
    document.addEventListener('keydown', (event) => {
      if (!quiz.classList.contains('on') || event.target.closest('input')) return;
      if (event.key === ' ' && !ask.hidden) reveal();
      else if (!grades.hidden && /^[123]$/.test(event.key)) grade(Number(event.key) - 1);
      else return;
      event.preventDefault();
    });
  }
  // The initial section was shown before this listener was added.
  document.querySelector('.quiz.on')?.dispatchEvent(new CustomEvent('shown'));
})();
