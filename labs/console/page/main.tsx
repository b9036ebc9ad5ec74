/** The console's page: the header, the status notice, and the view that the URL fragment selects. */
import { LanguageContext } from '@mqlab/reports/cluster-view/language-context.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { type FunctionComponent, render } from 'preact';
import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import type { OverviewView } from '../views.ts';
import { ApiError, pathOf, usePoll } from './api.ts';
import { GroupPage } from './group-view.tsx';
import { GroupsPage } from './groups-view.tsx';
import { MessagesPage } from './messages-view.tsx';
import { durationText } from './numbers.ts';
import { OverviewPage } from './overview-view.tsx';
import { OverviewContext, type PageProps } from './parts.tsx';
import { TopicPage } from './topic-view.tsx';
import { TopicsPage } from './topics-view.tsx';
import { TransactionsPage } from './transactions-view.tsx';
import { type Words, wordsOf } from './words.ts';

const TABS = ['overview', 'topics', 'groups', 'messages', 'transactions'] as const;
const STALE_SECONDS = 10;

/** `api` is polled, and the page gets the response as `data`. */
type Route = {
  readonly tab: (typeof TABS)[number];
  readonly Page: FunctionComponent<PageProps<never>>;
  readonly api?: string;
};

const ROUTES: Readonly<Record<string, Route>> = {
  overview: { tab: 'overview', Page: OverviewPage },
  topics: { tab: 'topics', Page: TopicsPage, api: '/api/topics' },
  topic: { tab: 'topics', Page: TopicPage, api: '/api/topic' },
  groups: { tab: 'groups', Page: GroupsPage, api: '/api/groups' },
  group: { tab: 'groups', Page: GroupPage, api: '/api/group' },
  messages: { tab: 'messages', Page: MessagesPage },
  transactions: { tab: 'transactions', Page: TransactionsPage, api: '/api/transactions' },
};

const root = document.documentElement;
let navigations = 0;

/** Parses `#view` or `#view=name`. The key changes with each navigation, which resets the state of the page. */
function currentRoute(): Route & { readonly name: string; readonly key: number } {
  const [view = '', ...rest] = location.hash.slice(1).split('=');
  const route = ROUTES[Object.hasOwn(ROUTES, view) ? view : 'overview']!;
  return { ...route, name: decodeURIComponent(rest.join('=')), key: navigations++ };
}

function toggleTheme(): void {
  root.dataset.theme = getComputedStyle(root).colorScheme === 'dark' ? 'light' : 'dark';
  localStorage.setItem('mqlab-theme', root.dataset.theme);
}

/** Says why the data may be out of date. Returns an empty string if it is current. */
function staleNotice({ at, now, roundMs, isStale, problems: [problem = ''] }: OverviewView, words: Words): string {
  const ageSeconds = (now - at) / 1000;
  if (at === 0) return problem;
  const isOld = isStale || ageSeconds - roundMs / 1000 > STALE_SECONDS;
  return isOld ? `${words.stale(durationText(ageSeconds, words))} ${problem}` : '';
}

function App() {
  const [language, setLanguage] = useState<Language>(
    (localStorage.getItem('mqlab-language') ?? navigator.language).startsWith('zh') ? 'zh' : 'en',
  );
  const [{ tab, Page, api, name, key }, setRoute] = useState(currentRoute);
  const words = wordsOf(language);
  const { data: overview, error } = usePoll<OverviewView>('/api/overview');
  const page = usePoll<never>(api === undefined ? null : name === '' ? api : pathOf(api, { name }));
  useLayoutEffect(() => {
    addEventListener('hashchange', () => {
      setRoute(currentRoute());
      scrollTo(0, 0);
    });
  }, []);
  useEffect(() => {
    root.lang = language;
    localStorage.setItem('mqlab-language', language);
    document.title = `${name || words.views[tab]} · mqlab console`;
  }, [language, name, tab]);

  const overviewProblem =
    error === undefined
      ? overview && staleNotice(overview, words)
      : error instanceof ApiError
        ? error.message
        : words.unreachable;
  // Before the first poll of the cluster, every topic and group is unknown.
  const notice = overviewProblem || (page.error instanceof ApiError && overview?.at !== 0 && page.error.message);
  const severe = overview?.warnings.filter(({ isBad }) => isBad).length ?? 0;
  const other = language === 'en' ? 'zh' : 'en';
  return (
    <LanguageContext value={language}>
      <header>
        <div class="bar">
          <a class="brand" href="#overview">
            mqlab console
          </a>
          <nav>
            {TABS.map((each) => (
              <a key={each} href={`#${each}`} aria-current={each === tab ? 'page' : undefined}>
                {words.views[each]}
                {each === 'overview' && severe > 0 && <b>{severe}</b>}
              </a>
            ))}
          </nav>
          <button type="button" lang={other} onClick={() => setLanguage(other)}>
            {words.otherLanguage}
          </button>
          <button type="button" title={words.theme} aria-label={words.theme} onClick={toggleTheme}>
            ◐
          </button>
        </div>
      </header>
      <p class="notice bad" role="status" hidden={!notice}>
        {notice}
      </p>
      <main id="main">
        <OverviewContext value={overview}>
          <section key={key}>
            <Page name={name} data={page.data} />
          </section>
        </OverviewContext>
      </main>
    </LanguageContext>
  );
}

const theme = localStorage.getItem('mqlab-theme');
if (theme !== null) root.dataset.theme = theme;
document.body.replaceChildren();
render(<App />, document.body);
