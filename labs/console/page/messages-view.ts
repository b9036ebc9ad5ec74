/** Messages of a topic, by offset, by time, the newest or the oldest, with a key or a text. They are read without a group: nobody's offsets change. */
import { element, say } from '@mqlab/reports/cluster-view/dom.ts';
import type { RecordPage } from '../records/find-records.ts';
import { countText } from './numbers.ts';
import { recordItem } from './record-list.ts';
import { ask, type MakeView, pathOf } from './view.ts';

const KINDS = ['newest', 'oldest', 'offset', 'time'] as const;

export const messagesView: MakeView = (words, name) => {
  const { search } = words;
  const topic = element('input', { name: 'topic', value: name, required: true, autocomplete: 'off', list: 'topics' });
  const partition = element('input', { name: 'partition', type: 'number', min: 0, placeholder: search.all });
  const from = element(
    'select',
    { name: 'from' },
    ...KINDS.map((kind) => element('option', { value: kind }, search[kind])),
  );
  const offset = element('input', { name: 'offset', type: 'number', min: 0, value: 0, 'aria-label': search.offset });
  const time = element('input', { name: 'time', type: 'datetime-local', step: 1, 'aria-label': search.time });
  const key = element('input', { name: 'key', autocomplete: 'off' });
  const text = element('input', { name: 'text', autocomplete: 'off' });
  const committed = element('input', { name: 'committed', type: 'checkbox' });
  const said = element('p', { class: 'note', role: 'status' });
  const warning = element('p', { class: 'incomplete', role: 'alert' });
  const list = element('div', { class: 'records' });
  const more = element('button', { type: 'button', hidden: true }, search.more);
  const choose = (): void => {
    offset.hidden = from.value !== 'offset';
    time.hidden = from.value !== 'time';
  };
  from.addEventListener('change', choose);
  choose();

  let next: RecordPage['next'] = null;
  let looked = 0;
  let turn = 0;
  const read = async (isNew: boolean): Promise<void> => {
    const own = ++turn;
    if (isNew) {
      next = null;
      looked = 0;
      list.replaceChildren();
    }
    const at =
      from.value === 'offset'
        ? offset.value
        : from.value === 'time'
          ? String(new Date(time.value).getTime() || 0)
          : null;
    const path = pathOf('/api/records', {
      topic: topic.value,
      partition: partition.value,
      from: from.value,
      at,
      key: key.value,
      text: text.value,
      committed: committed.checked ? 'true' : null,
      next:
        next === null
          ? null
          : Object.entries(next)
              .map((each) => each.join(':'))
              .join(','),
    });
    more.disabled = true;
    say(said, '…');
    say(warning, '');
    try {
      const page = await ask<RecordPage>(path);
      if (own !== turn) return;
      next = page.next;
      looked += page.lookedThrough;
      list.append(...page.records.map((record) => recordItem(record, words)));
      const shown = list.children.length;
      const { skipped } = page;
      const isComplete = page.next === null && skipped.length === 0;
      const end = page.isStopped ? words.stopped : isComplete ? (shown === 0 ? words.noRecords : words.wasAll) : '';
      const partitions = skipped.map((each) => each.partition).join(', ');
      say(warning, skipped.length === 0 ? '' : words.skipped(partitions, skipped[0]!.reason));
      say(said, `${words.found(countText(shown), countText(looked))}. ${end}`);
    } catch (error) {
      if (own === turn) say(said, (error as Error).message);
    }
    more.disabled = false;
    more.hidden = next === null;
  };
  more.addEventListener('click', () => void read(false));
  const submit = (event: Event): void => {
    event.preventDefault();
    history.replaceState(null, '', `#messages=${encodeURIComponent(topic.value)}`);
    void read(true);
  };
  const field = (label: string, ...inputs: Node[]): HTMLElement =>
    element('label', {}, element('span', {}, label), ...inputs);
  const form = element(
    'form',
    { class: 'search', onsubmit: submit },
    field(search.topic, topic),
    field(search.partition, partition),
    field(search.from, from, offset, time),
    field(search.key, key),
    field(search.text, text),
    field(search.committed, committed),
    element('button', { type: 'submit', class: 'main' }, search.go),
  );
  if (name !== '') void read(true);
  return {
    element: element('section', {}, element('h1', {}, words.views.messages), form, said, warning, list, more),
    path: null,
    show: () => {},
  };
};
