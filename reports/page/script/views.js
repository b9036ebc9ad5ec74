// Shows the section that the URL selects, and switches the language and the theme.
const root = document.documentElement;
/** Values that local storage has rejected. They last until the page is reloaded. */
const unsaved = new Map();
const storage = {
  get(name) {
    if (unsaved.has(name)) return unsaved.get(name);
    try {
      return localStorage.getItem(`mqlab-${name}`);
    } catch {
      return null; // A page that was opened from a file may have no storage.
    }
  },
  /** Returns whether the value will survive a reload. */
  set(name, value) {
    try {
      localStorage.setItem(`mqlab-${name}`, value);
      unsaved.delete(name);
    } catch {
      unsaved.set(name, value);
    }
    return !unsaved.has(name);
  },
};

const views = [...document.querySelectorAll('.view')];
const language = () => root.dataset.language;
const anchorOf = (id, lang = language()) => (lang === 'en' ? id : `${lang}.${id}`);
const idOf = (address) => address.replace(/^zh\./, '');
const translated = (id, lang) => (document.getElementById(anchorOf(id, lang)) ? anchorOf(id, lang) : id);

function setLanguage(next) {
  const titleIn = (lang) => document.getElementById(anchorOf('questions', lang))?.querySelector('h1').textContent;
  if (document.title === titleIn(language())) document.title = titleIn(next);
  root.dataset.language = next;
  root.lang = next;
  storage.set('language', next);
  for (const link of document.querySelectorAll('[data-home]')) link.hash = anchorOf('questions');
}

/** The section that the URL selects, and the `state` after `=`, which that section interprets. */
function linkOf() {
  const split = (text) => {
    const [address, state = ''] = text.split(/=(.*)/s);
    return { address, state };
  };
  try {
    return split(decodeURIComponent(location.hash.slice(1)));
  } catch {
    return { ...split(location.hash.slice(1)), isMalformed: true };
  }
}

// A section dispatches `damaged` if it cannot read its state.
const damagedNote = Object.assign(document.createElement('p'), { className: 'bad damaged', role: 'alert' });
function showDamaged(view) {
  damagedNote.textContent = (
    document.querySelector(`.bar[lang=${language()}]`) ?? document.querySelector('.bar')
  ).dataset.damaged;
  view.prepend(damagedNote);
}
for (const view of views) view.addEventListener('damaged', () => showDamaged(view));

// The browser would restore the scroll position before the section is shown. So each history entry gets an id, and its
// position is kept here. A script that calls `history.replaceState` passes `history.state` on.
history.scrollRestoration = 'manual';
let positions = {};
let shown;
try {
  positions = JSON.parse(sessionStorage.getItem('mqlab-scroll')) ?? {};
  addEventListener('pagehide', () => sessionStorage.setItem('mqlab-scroll', JSON.stringify(positions)));
} catch {
  // Without storage, the positions last until the page is reloaded.
}
function keepPosition() {
  if (history.state?.entry === shown.entry) positions[shown.entry] = scrollY;
}
addEventListener('scroll', keepPosition, { passive: true });
addEventListener('click', keepPosition, { capture: true });

function show(isMove) {
  const { address, isMalformed } = linkOf();
  // The search gives ids to the parts of a section only when it is used.
  const target = document.getElementById(address) ?? document.getElementById(address.split('--')[0]);
  const first = document.getElementById(anchorOf('questions')) ?? views[0];
  const view = target?.closest('.view') ?? first;
  if (!view) return;
  // The browser does not scroll to a hidden section, so this is still the position in the previous one.
  if (shown && shown.view !== view && address !== '') positions[shown.entry] = scrollY;
  shown = { view, entry: history.state?.entry ?? Math.random().toString(36).slice(2) };
  history.replaceState({ ...history.state, entry: shown.entry }, '');
  const part = idOf(view.dataset.anchor ?? view.id);
  // A report without a translation is shown to readers of both languages.
  const isShared = translated(part, 'zh') === part;
  if (view.lang && !isShared && view.lang !== language()) setLanguage(view.lang);
  for (const each of views) each.classList.toggle('on', each === view);
  if (view.classList.contains('report')) view.querySelector(':scope > details').open = true;
  for (let folded = target?.closest('details'); folded; folded = folded.parentElement?.closest('details'))
    folded.open = true;
  // The language button links to the same section.
  for (const link of document.querySelectorAll('[data-language].button'))
    link.hash = translated(part, link.dataset.language);
  if (isShared)
    for (const link of view.querySelectorAll('a[href^="#"][href*="report."]'))
      link.hash = translated(idOf(link.hash.slice(1)), language());
  if (isMalformed || (address !== '' && !target)) showDamaged(view);
  else damagedNote.remove();
  view.dispatchEvent(new CustomEvent('shown'));
  if (shown.entry in positions) scrollTo(0, positions[shown.entry]);
  else if (target && target !== view && address !== view.dataset.anchor) target.scrollIntoView();
  else scrollTo(0, 0);
  if (isMove) view.querySelector('h1[tabindex]')?.focus({ preventScroll: true });
}

const themes = ['system', 'light', 'dark'];
function setTheme(theme) {
  const at = Math.max(0, themes.indexOf(theme));
  if (at === 0) delete root.dataset.theme;
  else root.dataset.theme = themes[at];
  for (const button of document.querySelectorAll('[data-do=theme]')) {
    button.textContent = '◐○●'[at];
    button.title = button.dataset.words.split('|')[at];
    button.setAttribute('aria-label', button.title);
  }
  return themes[at];
}

let theme = setTheme(storage.get('theme'));
document.addEventListener('click', (event) => {
  const button = event.target.closest('button');
  if (button?.dataset.do === 'theme')
    storage.set('theme', (theme = setTheme(themes[(themes.indexOf(theme) + 1) % themes.length])));
  if (button?.dataset.do === 'print') print();
  if (button?.dataset.go) location.hash = anchorOf(button.dataset.go);
});

// Without a translation, the language button leads to the same section, and only the header changes.
for (const link of document.querySelectorAll('[data-language].button'))
  link.addEventListener('click', () => {
    if (link.hash.slice(1) !== document.querySelector('.view.on').dataset.anchor) return;
    setLanguage(link.dataset.language);
    show(false);
  });

// The skip link must not change the URL, which selects the section.
for (const link of document.querySelectorAll('.skip'))
  link.addEventListener('click', (event) => {
    event.preventDefault();
    const main = document.getElementById('main');
    // Only until blur. Otherwise a click in the text would move the keyboard focus to the top.
    main.tabIndex = -1;
    main.addEventListener('blur', () => main.removeAttribute('tabindex'), { once: true });
    main.focus({ preventScroll: true });
  });

// The decks are embedded, so that they also work when the page is copied alone.
for (const link of document.querySelectorAll('[data-anki]')) {
  const cards = document.getElementById(`anki-${link.dataset.anki}`);
  if (cards) link.href = URL.createObjectURL(new Blob([cards.content.textContent], { type: 'text/plain' }));
}

const chosen = storage.get('language') ?? (navigator.language.startsWith('zh') ? 'zh' : root.dataset.language);
if (location.hash === '' && document.getElementById(anchorOf('questions', chosen))) setLanguage(chosen);
addEventListener('hashchange', () => show(true));
show(false);
