/** Searches the records of a topic by position, key or text. The search uses no group and commits no offsets. */
import { useEffect, useRef, useState } from 'preact/hooks';
import type { RecordPage } from '../records/find-records.ts';
import type { TopicRow } from '../views.ts';
import { pathOf, request } from './api.ts';
import { countText } from './numbers.ts';
import type { PageProps } from './parts.tsx';
import { RecordItem } from './record-list.tsx';
import { useWords, type Words } from './words.ts';

const STARTS = ['newest', 'oldest', 'offset', 'time'] as const;

type Query = Readonly<Record<string, string | null>>;
/** `found` is the last page, with the records and the scan count of all pages so far. */
type Search = {
  readonly query: Query;
  readonly found?: RecordPage;
  readonly error?: string;
  readonly isLoading?: boolean;
};

function queryOf(form: HTMLFormElement): Query {
  const { offset, time, ...fields } = Object.fromEntries(new FormData(form)) as Record<string, string>;
  const at = fields.from === 'time' ? String(new Date(time!).getTime() || 0) : (offset ?? null);
  return { ...fields, at };
}

function statusText({ found, error, isLoading }: Search, words: Words): string {
  if (isLoading) return '…';
  if (error !== undefined || found === undefined) return error ?? '';
  const { records, lookedThrough, isStopped, next, skipped } = found;
  const isComplete = next === null && skipped.length === 0;
  const end = isStopped
    ? words.timedOut
    : !isComplete
      ? ''
      : records.length === 0
        ? words.noRecords
        : words.endOfResults;
  return `${words.found(countText(records.length), countText(lookedThrough))} ${end}`;
}

export function MessagesPage({ name }: PageProps<unknown>) {
  const words = useWords();
  const labels = words.search;
  const form = useRef<HTMLFormElement>(null);
  const latestRequest = useRef(0);
  const [from, setFrom] = useState('newest');
  const [topics, setTopics] = useState<readonly TopicRow[]>([]);
  const [search, setSearch] = useState<Search>({ query: {} });

  const load = async (query: Query, found?: RecordPage): Promise<void> => {
    const id = ++latestRequest.current;
    setSearch({ query, found, isLoading: true });
    const next = Object.entries(found?.next ?? {})
      .map((entry) => entry.join(':'))
      .join(',');
    const result = await request<RecordPage>(pathOf('/api/records', { ...query, next })).then(
      (page) => {
        const records = [...(found?.records ?? []), ...page.records];
        return { found: { ...page, records, lookedThrough: page.lookedThrough + (found?.lookedThrough ?? 0) } };
      },
      (error: Error) => ({ found, error: error.message }),
    );
    if (id === latestRequest.current) setSearch({ query, ...result });
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    const query = queryOf(form.current!);
    history.replaceState(null, '', `#messages=${encodeURIComponent(query.topic!)}`);
    void load(query);
  };
  useEffect(() => {
    if (name !== '') void load({ topic: name });
  }, [name]);
  const loadTopics = () => request<TopicRow[]>('/api/topics').then(setTopics, () => {});

  const { query, found, isLoading } = search;
  const skipped = found?.skipped ?? [];
  return (
    <>
      <h1>{words.views.messages}</h1>
      <form class="search" ref={form} onSubmit={submit}>
        <label>
          <span>{words.columns.topic}</span>
          <input name="topic" defaultValue={name} required autocomplete="off" list="topics" onFocus={loadTopics} />
        </label>
        <label>
          <span>{words.columns.partition}</span>
          <input name="partition" type="number" min={0} placeholder={labels.all} />
        </label>
        <label>
          <span>{labels.from}</span>
          <select name="from" value={from} onChange={({ currentTarget }) => setFrom(currentTarget.value)}>
            {STARTS.map((start) => (
              <option key={start} value={start}>
                {labels[start]}
              </option>
            ))}
          </select>
          {from === 'offset' && (
            <input name="offset" type="number" min={0} defaultValue="0" aria-label={labels.offset} />
          )}
          {from === 'time' && <input name="time" type="datetime-local" step={1} aria-label={labels.time} />}
        </label>
        <label>
          <span>{labels.key}</span>
          <input name="key" autocomplete="off" />
        </label>
        <label>
          <span>{labels.text}</span>
          <input name="text" autocomplete="off" />
        </label>
        <label>
          <span>read_committed</span>
          <input name="committed" type="checkbox" value="true" />
        </label>
        <button type="submit" class="main">
          {labels.submit}
        </button>
      </form>
      <datalist id="topics">
        {topics.map((topic) => (
          <option key={topic.name} value={topic.name} />
        ))}
      </datalist>
      <p class="note" role="status">
        {statusText(search, words)}
      </p>
      <p class="incomplete" role="alert">
        {skipped.length > 0 && words.skipped(skipped.map(({ partition }) => partition).join(', '), skipped[0]!.reason)}
      </p>
      <div class="records">
        {found?.records.map((record) => (
          <RecordItem key={`${record.partition}:${record.offset}`} record={record} />
        ))}
      </div>
      {found?.next && (
        <button type="button" disabled={isLoading} onClick={() => load(query, found)}>
          {words.more}
        </button>
      )}
    </>
  );
}
