/** The dialog for a change. It shows a form, then a preview from the brokers, and applies the change on confirmation. */
import { useContext, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { ChangeNote, ChangeView } from '../changes/changes.ts';
import type { ChangeInput } from '../changes/plans.ts';
import { request } from './api.ts';
import { OverviewContext } from './parts.tsx';
import { useWords, type Words } from './words.ts';

type Kind = ChangeInput['kind'];
/** `subject` is the topic or group to change. */
type Props = { kind: Kind; subject: string };

interface Field {
  readonly name: string;
  readonly label: string;
  readonly type?: 'number' | 'lines';
  readonly value?: string;
  readonly isRequired?: boolean;
}

function fieldsOf(kind: Kind, { columns, settingsHint, resetTo, search }: Words): readonly Field[] {
  const settings: Field = { name: 'settings', label: settingsHint, type: 'lines' };
  const fields: Partial<Record<Kind, readonly Field[]>> = {
    'create-topic': [
      { name: 'topic', label: columns.topic, isRequired: true },
      { name: 'partitions', label: columns.partitions, type: 'number' },
      { name: 'replicas', label: columns.replicas, type: 'number' },
      settings,
    ],
    'alter-topic': [settings],
    'reset-offsets': [
      { name: 'to', label: resetTo, value: 'earliest', isRequired: true },
      { name: 'topic', label: `${columns.topic} (${search.all})` },
    ],
    'send-record': [
      { name: 'key', label: columns.key },
      { name: 'value', label: columns.value, type: 'lines' },
      { name: 'partition', label: columns.partition, type: 'number' },
    ],
  };
  return fields[kind] ?? [];
}

/** Converts the text of a field for the request. An empty field is omitted, except for the value of a record. */
function parseField(kind: Kind, words: Words, { name, type }: Field, text: string): unknown {
  if (text === '' && name !== 'value') return undefined;
  if (type === 'number') return Number(text);
  if (name !== 'settings') return text;
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  const pairs = lines.map((line) => {
    const [key = '', ...value] = line.split('=');
    if (value.length === 0 && (kind === 'create-topic' || !/^[\w.]+$/.test(key.trim())))
      throw new Error(words.notASetting(line.trim()));
    return [key.trim(), value.length === 0 ? null : value.join('=').trim()];
  });
  return Object.fromEntries(pairs);
}

/** Renders nothing unless the console was started with `--allow-changes`. */
export function ChangeButton(props: Props) {
  const words = useWords();
  const [isOpen, setOpen] = useState(false);
  if (!useContext(OverviewContext)?.allowsChanges) return null;
  return (
    <>
      <button type="button" class="change" onClick={() => setOpen(true)}>
        {words.changes[props.kind]}
      </button>
      {isOpen && <ChangeDialog {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

function ChangeDialog({ kind, subject, onClose }: Props & { onClose: () => void }) {
  const words = useWords();
  const dialog = useRef<HTMLDialogElement>(null);
  const [plan, setPlan] = useState<ChangeView>();
  const [result, setResult] = useState<ChangeNote>();
  const [status, setStatus] = useState<{ isBusy?: boolean; error?: string }>({});
  useLayoutEffect(() => dialog.current!.showModal(), []);
  const fields = fieldsOf(kind, words);

  const send = async (form: FormData): Promise<void> => {
    if (plan !== undefined)
      return setResult(await request<ChangeNote>('/api/confirm', { id: plan.id, typed: form.get('typed') }));
    const target = kind === 'reset-offsets' || kind === 'delete-group' ? { group: subject } : { topic: subject };
    const values = fields.map((field) => [field.name, parseField(kind, words, field, form.get(field.name) as string)]);
    setPlan(await request<ChangeView>('/api/plan', { kind, ...target, ...Object.fromEntries(values) }));
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    setStatus({ isBusy: true });
    send(new FormData(event.currentTarget as HTMLFormElement)).then(
      () => setStatus({}),
      (error: Error) => setStatus({ error: error.message }),
    );
  };
  return (
    <dialog class="change-dialog" ref={dialog} onClose={onClose}>
      <form onSubmit={submit}>
        <h2>{subject === '' ? words.changes[kind] : words.labeled(words.changes[kind], subject)}</h2>
        {plan === undefined && fields.map((field) => <Input key={field.name} {...field} />)}
        {plan !== undefined && result === undefined && <Preview plan={plan} />}
        {result !== undefined && (
          <div>
            <p class={result.error === null ? 'good' : 'bad'}>{result.error ?? words.done}</p>
            {result.said}
          </div>
        )}
        <p class="bad" role="alert">
          {status.error}
        </p>
        {result === undefined && (
          <button type="submit" class="main" disabled={status.isBusy}>
            {plan === undefined ? words.preview : words.apply}
          </button>
        )}{' '}
        <button type="button" onClick={() => dialog.current!.close()}>
          {result === undefined ? words.cancel : words.close}
        </button>
      </form>
    </dialog>
  );
}

function Input({ name, label, type, value, isRequired }: Field) {
  const id = `change-${name}`;
  const common = { id, name, required: isRequired, autocomplete: 'off' };
  return (
    <label for={id}>
      {label}
      {type === 'lines' && <textarea {...common} rows={4} />}
      {type === 'number' && <input {...common} type="number" min={0} />}
      {type === undefined && <input {...common} type="text" defaultValue={value} />}
    </label>
  );
}

function Preview({ plan: { rows, isLasting, subject } }: { plan: ChangeView }) {
  const words = useWords();
  return (
    <>
      <div class="plan">
        <table>
          <thead>
            <tr>
              <th />
              <th>{words.before}</th>
              <th>{words.after}</th>
            </tr>
          </thead>
          <tbody>
            {rows.map(({ name, before, after }) => (
              <tr key={name}>
                <td>{name}</td>
                <td>{before ?? '–'}</td>
                <td>{after ?? '–'}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {isLasting && <Input name="typed" label={words.typeName(subject)} />}
    </>
  );
}
