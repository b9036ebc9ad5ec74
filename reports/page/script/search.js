// Searches the whole text of the questions, the exercises, the course, the lessons and the glossary. A query in either
// language matches, and results are shown in the reader's language. `search-rank.js` orders them. The index is built on
// the first query.
(() => {
  const RESULTS_MAX = 12;
  /** Lessons rank below the answers, so this many of the results are kept for them. */
  const LESSONS_KEPT = 3;
  let rank;

  /** The text of a node. It keeps the words of adjacent elements apart, except for the tokens of highlighted code. */
  function textOf(node) {
    return node.hasChildNodes() && node.nodeName !== 'PRE'
      ? [...node.childNodes].map(textOf).join(' ')
      : node.textContent;
  }

  /** The translations of a section form one entry. Of the entries with the same `result`, only the best is listed. */
  function collect() {
    const found = new Map();
    const add = (element, title, fields, result = idOf(element.id)) => {
      const key = idOf(element.id);
      const entry = found.get(key) ?? {
        result,
        title: {},
        address: {},
        fields: fields.map(([weight]) => [weight, '']),
      };
      const { lang } = element.closest('.view');
      entry.title[lang] = title.trim();
      entry.address[lang] = element.id;
      for (const [at, [, text]] of fields.entries()) entry.fields[at][1] += ` ${fold(text)}`;
      found.set(key, entry);
    };
    const headingOf = (element) => element.querySelector('h1, h2, summary, dt').textContent;
    for (const question of document.querySelectorAll('article.question')) {
      const { id, dataset } = question;
      const title = headingOf(question);
      const said = [...question.querySelectorAll('.say, .trap')].map(textOf).join(' ');
      add(question, title, [
        [10, title],
        [7, dataset.search],
        [4, said],
      ]);
      for (const ask of question.querySelectorAll('.ask')) {
        ask.id ||= `${id}--${ask.dataset.key.split('.').at(-1)}`;
        add(ask, headingOf(ask), [
          [5, headingOf(ask)],
          [2, textOf(ask)],
        ]);
      }
      // A match in another section opens the question there.
      for (const part of question.querySelectorAll(':scope > :is(section:not(.part-next), .depth, .sources)')) {
        part.id ||= `${id}--${part.className}`;
        add(part, title, [[1.5, textOf(part)]], dataset.key);
      }
    }
    for (const exercise of document.querySelectorAll('article.exercise')) {
      const { search } = document.getElementById(anchorOf(exercise.dataset.question, exercise.lang)).dataset;
      const title = headingOf(exercise);
      const brief = textOf(exercise.querySelector('.brief'));
      add(exercise, title, [
        [6, `${title} ${exercise.id}`],
        [2, search],
        [1.5, brief],
        [0.1, textOf(exercise)],
      ]);
    }
    for (const course of document.querySelectorAll('article.course')) {
      add(course, headingOf(course), [
        [6, headingOf(course)],
        [1, textOf(course)],
      ]);
    }
    const lessons = [...document.querySelectorAll('.report h2:is([id^="report."], [id^="zh.report."])')];
    const blocks = lessons.map(({ parentElement }) => [...parentElement.children].map(textOf));
    const copies = Map.groupBy(blocks.flat(), (text) => text);
    for (const [at, title] of lessons.entries()) {
      const { lesson } = document.querySelector(`.bar[lang=${title.closest('.view').lang}] input`).dataset;
      // What several lessons say in the same words is not about their subject.
      const own = blocks[at].filter((text) => copies.get(text).length < 3);
      // The reader's run and the recording of a lab are one result.
      const result = idOf(title.id).replace(/-recorded$/, '');
      const fields = [
        [3, `${title.textContent} ${result.split('.')[1]}`],
        [1, own.join(' ')],
      ];
      add(title, lesson + title.textContent, fields, result);
    }
    for (const list of document.querySelectorAll('.terms')) {
      [...list.children].forEach((term, at) => {
        term.id ||= anchorOf(`terms--${at}`, list.closest('.view').lang);
        add(term, headingOf(term), [
          [5, headingOf(term)],
          [1.5, textOf(term)],
        ]);
      });
    }
    for (const section of document.querySelectorAll('.front section[id], .view.playground, .view.planner'))
      add(section, headingOf(section), [[20, headingOf(section)]]);
    for (const path of document.querySelectorAll('.study-path')) add(path, headingOf(path), [[6, headingOf(path)]]);
    // The headings of these views do not name them, but the links to them do.
    for (const link of document.querySelectorAll('.tools :is([data-go], [href$=sheet], [href$=terms])')) {
      const id = link.hash?.slice(1) ?? anchorOf(link.dataset.go, link.closest('.view').lang);
      add(document.getElementById(id), link.textContent, [[20, link.textContent]]);
    }
    return [...found.values()];
  }

  function search(query) {
    const synonyms = () =>
      [...document.querySelector('.synonyms').children].map((item) => item.textContent.split(', '));
    rank ??= ranker(collect(), synonyms());
    // A name as the command line takes it, such as `rabbitmq-consumer`, means that exercise.
    const isNamed = ({ result }) => query.includes('-') && result === `exercise-${query.trim()}`;
    const found = rank(query)
      .sort((a, b) => isNamed(b) - isNamed(a))
      .filter(({ result }, at, all) => all.findIndex((each) => each.result === result) === at);
    const lessons = found.filter(({ result }) => result.startsWith('report.')).slice(0, LESSONS_KEPT);
    const others = found.filter((entry) => !lessons.includes(entry)).slice(0, RESULTS_MAX - lessons.length);
    return found.filter((entry) => lessons.includes(entry) || others.includes(entry));
  }

  for (const box of document.querySelectorAll('.find')) {
    const input = box.querySelector('input');
    const list = box.querySelector('.found');
    const close = () => (list.hidden = true);
    input.addEventListener('input', () => {
      const results = search(input.value);
      list.replaceChildren(
        ...results.map(({ title, address }) => {
          const link = document.createElement('a');
          link.href = `#${address[language()] ?? Object.values(address)[0]}`;
          link.textContent = title[language()] ?? Object.values(title)[0];
          const item = document.createElement('li');
          item.append(link);
          return item;
        }),
      );
      if (results.length === 0) {
        const item = document.createElement('li');
        item.textContent = input.dataset.nothing;
        list.append(item);
      }
      list.hidden = input.value.trim() === '';
    });
    box.addEventListener('keydown', (event) => {
      const links = [...list.querySelectorAll('a')];
      const at = links.indexOf(document.activeElement);
      if (event.key === 'Escape') {
        close();
        input.focus();
      } else if (event.key === 'Enter' && document.activeElement === input) links[0]?.click();
      else if (event.key === 'ArrowDown') (links[at + 1] ?? links[0])?.focus();
      else if (event.key === 'ArrowUp') (links[at - 1] ?? input).focus();
      else return;
      event.preventDefault();
    });
    list.addEventListener('click', (event) => {
      if (!event.target.closest('a')) return;
      close();
      input.value = '';
    });
    document.addEventListener('click', (event) => {
      if (!box.contains(event.target)) close();
    });
  }

  document.addEventListener('keydown', (event) => {
    if (event.key !== '/' || event.target.closest('input, [contenteditable]')) return;
    document.querySelector(`.bar[lang=${language()}] input`)?.focus();
    event.preventDefault();
  });
})();
