/** A record as an expandable list item. JSON is pretty-printed, and binary data is shown as a hex dump. */
import { useState } from 'preact/hooks';
import type { BytesView, RecordView } from '../records/record-view.ts';
import { pathOf, request } from './api.ts';
import { sizeText, timeText } from './numbers.ts';
import { HEX_COLUMNS, hexDump, hexOf, prettyJson } from './record-text.ts';
import { saveFile } from './table.tsx';
import { useWords } from './words.ts';

export function RecordItem({ record }: { record: RecordView }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <details class="record" data-offset={record.offset} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>
        <span class="place">{`${record.partition}:${record.offset}`}</span>
        <time>{timeText(record.timestamp)}</time>
        <span class="key">{preview(record.key)}</span>
        <span class="start">{preview(record.value)}</span>
      </summary>
      {isOpen && <RecordBody initial={record} />}
    </details>
  );
}

function preview(bytes: BytesView | null): string {
  if (bytes === null) return 'null';
  if (bytes.text !== undefined) return bytes.text.slice(0, 300).replace(/\s+/g, ' ');
  return `${hexOf(bytesOf(bytes).slice(0, HEX_COLUMNS))}${bytes.bytes > HEX_COLUMNS ? ' …' : ''}`;
}

function RecordBody({ initial }: { initial: RecordView }) {
  const words = useWords();
  const [{ topic, partition, offset, key, value, headers }, setRecord] = useState(initial);
  const [error, setError] = useState<Error>();
  const load = (whole: 1 | null) => request<RecordView>(pathOf('/api/record', { topic, partition, offset, whole }));
  const save = async (): Promise<void> => {
    const whole = value?.isCut ? (await load(1)).value : value;
    if (whole !== null) saveFile(`${topic}-${partition}-${offset}`, new Blob([bytesOf(whole)]));
  };
  return (
    <div>
      <Field name={words.columns.key} value={key} />
      <Field name={words.columns.value} value={value} />
      {headers.map((header, index) => (
        <Field key={index} {...header} />
      ))}
      {[key, value, ...headers.map((header) => header.value)].some((each) => each?.isCut) && (
        <button type="button" onClick={() => load(null).then(setRecord, setError)}>
          {words.showAll}
        </button>
      )}
      {value !== null && (
        <button type="button" onClick={() => save().catch(setError)}>
          {words.save}
        </button>
      )}
      {error && <p class="bad">{error.message}</p>}
    </div>
  );
}

function Field({ name, value }: RecordView['headers'][number]) {
  const words = useWords();
  return (
    <>
      <h3>{name}</h3>
      {value === null ? (
        <p class="note">null</p>
      ) : (
        <pre>{value.text === undefined ? hexDump(bytesOf(value)) : prettyJson(value.text)}</pre>
      )}
      {value?.isCut && <p class="note">{words.truncated(sizeText(value.bytes))}</p>}
    </>
  );
}

function bytesOf({ text, base64 }: BytesView): Uint8Array<ArrayBuffer> {
  if (text !== undefined) return new TextEncoder().encode(text);
  return Uint8Array.from(atob(base64 ?? ''), (character) => character.charCodeAt(0));
}
