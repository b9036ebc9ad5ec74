// Progress on the study paths. A stop is a question, an exercise, a practice task, the course, or a step without a link.
// What is done is stored by id, so it applies to both languages and to every path that has the stop.
(() => {
  const doneIds = () => new Set((storage.get('done') ?? '').split(' '));
  const stopsOf = (path) =>
    [...path.querySelectorAll('[data-stop]')].map((box) => ({
      box,
      id: box.dataset.stop,
      title: box.getAttribute('aria-label'),
      address: anchorOf(box.dataset.stop, path.lang),
    }));
  const firstOpen = (stops) => stops.find(({ box }) => !box.checked);

  function mark(ids, isDone) {
    const done = doneIds();
    for (const id of ids) done[isDone ? 'add' : 'delete'](id);
    storage.set('done', [...done].join(' ').trim());
  }

  /** While a path is chosen, its navigation replaces the order of the guide. */
  function showNavigation(view) {
    const path = document.getElementById(anchorOf(storage.get('path'), view.lang));
    const isStudied =
      path?.matches('.study-path') && view.matches('.question, .exercise, .course, [data-mode=practice]');
    const current = document.querySelector('.path-turn');
    if (!isStudied || current?.parentElement !== view) current?.remove();
    if (!isStudied) return;
    // A navigation that is already there keeps the keyboard focus.
    if (!current?.isConnected) view.append(path.querySelector('template').content.cloneNode(true));
    const part = (selector) => view.querySelector(`.path-turn ${selector}`);
    const stops = stopsOf(path);
    const at = stops.findIndex(({ address }) => address === view.id);
    const overview = { address: path.id, title: path.querySelector('h1').textContent };
    const next = at < 0 ? firstOpen(stops) : stops[at + 1];
    for (const [rel, { address, title }] of Object.entries({
      prev: stops[at - 1] ?? overview,
      next: next ?? overview,
    })) {
      part(`[rel=${rel}]`).href = `#${address}`;
      part(`[rel=${rel}] span`).textContent = title;
    }
    part('output').textContent = path.querySelector('output').textContent;
    part('label').hidden = at < 0;
    part('input').dataset.stop = idOf(view.id);
    part('input').checked = at >= 0 && stops[at].box.checked;
  }

  function showProgress() {
    const done = doneIds();
    for (const path of document.querySelectorAll('.study-path')) {
      const stops = stopsOf(path);
      for (const { box, id } of stops) box.checked = done.has(id);
      const count = stops.filter(({ box }) => box.checked).length;
      const [status, proceed] = [path.querySelector('output'), path.querySelector('.continue')];
      status.textContent = status.dataset.text.replace('#', count);
      path.querySelector('[data-do=reset]').hidden = count === 0;
      proceed.hidden = count === stops.length;
      proceed.href = `#${firstOpen(stops)?.address ?? path.id}`;
      document.querySelector(`.paths [href="#${path.id}"] b`).textContent = count ? `✓ ${status.textContent}` : '';
    }
    for (const link of document.querySelectorAll('.tasks li a'))
      link.classList.toggle('done', done.has(idOf(link.hash.slice(1))));
    const view = document.querySelector('.view.on');
    if (view) showNavigation(view);
  }

  document.addEventListener('change', ({ target }) => {
    if (!target.dataset.stop) return;
    mark([target.dataset.stop], target.checked);
    showProgress();
  });
  document.addEventListener('solved', ({ target }) => {
    mark([idOf(target.id)], true);
    showProgress();
  });
  // The links change only when the next section is shown, so that this click still follows the old one.
  document.addEventListener('click', ({ target }) => {
    const path = target.closest('.study-path');
    const action = target.closest('button')?.dataset.do;
    if (path && target.closest('ol a, .continue')) storage.set('path', idOf(path.id));
    // Reading finishes a question, but not an exercise.
    if (target.closest('.question .path-turn:has(label:not([hidden])) [rel=next]'))
      mark([target.closest('.question').dataset.key], true);
    if (action === 'leave-path') storage.set('path', '');
    else if (path && action === 'reset' && confirm(target.dataset.confirm))
      mark(
        stopsOf(path).map(({ id }) => id),
        false,
      );
    else return;
    showProgress();
  });
  document.addEventListener('shown', showProgress, { capture: true });
  showProgress();
})();
