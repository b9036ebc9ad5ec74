// Shows one part of the page at a time, by its address; switches language and theme. Without this script the page reads as one long text.
const root = document.documentElement;
const kept = {
  get(name) {
    try {
      return localStorage.getItem(`mqlab-${name}`);
    } catch {
      return null; // a page from a disk may have no storage
    }
  },
  set(name, value) {
    try {
      localStorage.setItem(`mqlab-${name}`, value);
    } catch {
      // kept for this visit only
    }
  },
};

const views = [...document.querySelectorAll('.view')];
const language = () => root.dataset.language;
const anchorOf = (id, wanted = language()) => (wanted === 'en' ? id : `${wanted}.${id}`);
const idOf = (address) => address.replace(/^zh\./, '');

function speak(wanted) {
  root.dataset.language = wanted;
  root.lang = wanted;
  kept.set('language', wanted);
  for (const link of document.querySelectorAll('[data-home]')) link.hash = anchorOf('questions');
}

function show(isMove) {
  // What stands behind `=` is the part's own business.
  const [address] = decodeURIComponent(location.hash.slice(1)).split('=');
  const target = document.getElementById(address);
  const first = document.getElementById(anchorOf('questions')) ?? views[0];
  const view = target?.closest('.view') ?? first;
  if (!view) return;
  if (view.lang && !view.classList.contains('report') && view.lang !== language()) speak(view.lang);
  for (const each of views) each.classList.toggle('on', each === view);
  if (view.classList.contains('report')) view.querySelector(':scope > details').open = true;
  for (let folded = target?.closest('details'); folded; folded = folded.parentElement?.closest('details'))
    folded.open = true;
  // The other language's button leads to the same part.
  const part = view.id ? idOf(view.id) : 'questions';
  for (const link of document.querySelectorAll('[data-language].button'))
    link.hash = anchorOf(part, link.dataset.language);
  view.dispatchEvent(new CustomEvent('shown'));
  if (target && target !== view) target.scrollIntoView();
  else scrollTo(0, 0);
  if (isMove) view.querySelector('h1[tabindex]')?.focus({ preventScroll: true });
}

const themes = ['system', 'light', 'dark'];
function dress(theme) {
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

let theme = dress(kept.get('theme'));
document.addEventListener('click', (event) => {
  const button = event.target.closest('button');
  if (button?.dataset.do === 'theme')
    kept.set('theme', (theme = dress(themes[(themes.indexOf(theme) + 1) % themes.length])));
  if (button?.dataset.do === 'print') print();
  if (button?.dataset.go) location.hash = anchorOf(button.dataset.go);
});

// The address stays: it says which part is shown.
for (const link of document.querySelectorAll('.skip'))
  link.addEventListener('click', (event) => {
    event.preventDefault();
    const main = document.getElementById('main');
    // For this once: a click into the text is to leave the keys' place where it was clicked.
    main.tabIndex = -1;
    main.addEventListener('blur', () => main.removeAttribute('tabindex'), { once: true });
    main.focus({ preventScroll: true });
  });

// The cards are in the page, so that a file that was mailed has them too.
for (const link of document.querySelectorAll('[data-anki]')) {
  const cards = document.getElementById(`anki-${link.dataset.anki}`);
  if (cards) link.href = URL.createObjectURL(new Blob([cards.content.textContent], { type: 'text/plain' }));
}

const chosen = kept.get('language') ?? (navigator.language.startsWith('zh') ? 'zh' : root.dataset.language);
if (location.hash === '' && document.getElementById(anchorOf('questions', chosen))) speak(chosen);
addEventListener('hashchange', () => show(true));
show(false);
