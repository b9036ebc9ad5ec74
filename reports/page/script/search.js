// Searches questions, follow-ups and terms. A query in either language matches, and results are shown in the reader's
// language. Matching is by substring, so Chinese needs no word segmentation.
(() => {
  const fold = (text) => text.toLowerCase().normalize('NFKC').replace(/\s+/g, ' ');
  let entries;

  /** The translations of a section form one entry. */
  function collect() {
    const found = new Map();
    const add = (key, lang, title, text, address, weight) => {
      const entry = found.get(key) ?? { title: {}, address: {}, heads: '', text: '', weight };
      entry.title[lang] = title.trim();
      entry.address[lang] = address;
      entry.heads += ` ${fold(title)}`;
      entry.text += ` ${fold(text)}`;
      found.set(key, entry);
    };
    for (const question of document.querySelectorAll('article.question')) {
      const { lang, id, dataset } = question;
      const title = question.querySelector('h1').textContent;
      const said = [...question.querySelectorAll('.say,.holds,.saying')].map((part) => part.textContent).join(' ');
      add(dataset.key, lang, title, `${dataset.search} ${said}`, id, 3);
      for (const ask of question.querySelectorAll('.ask')) {
        ask.id ||= `${id}--${ask.dataset.key.split('.').at(-1)}`;
        add(ask.dataset.key, lang, ask.querySelector('summary').textContent, ask.textContent, ask.id, 2);
      }
    }
    for (const list of document.querySelectorAll('.terms')) {
      const { lang } = list.closest('.view');
      [...list.children].forEach((term, at) => {
        term.id ||= `${lang}-term-${at}`;
        add(`term ${at}`, lang, term.querySelector('dt').textContent, term.textContent, term.id, 2);
      });
    }
    return [...found.values()];
  }

  function search(query) {
    entries ??= collect();
    const words = fold(query)
      .split(' ')
      .filter((word) => word !== '');
    if (words.length === 0) return [];
    return entries
      .map((entry) => {
        const hits = words.map((word) => (entry.heads.includes(word) ? 3 : entry.text.includes(word) ? 1 : 0));
        return { entry, score: hits.includes(0) ? 0 : hits.reduce((sum, hit) => sum + hit, 0) * entry.weight };
      })
      .filter(({ score }) => score > 0)
      .sort((a, b) => b.score - a.score)
      .slice(0, 12)
      .map(({ entry }) => entry);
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
    if (event.key !== '/' || event.target.closest('input')) return;
    document.querySelector(`.bar[lang=${language()}] input`)?.focus();
    event.preventDefault();
  });
})();
