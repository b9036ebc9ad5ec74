/**
 * The capacity planner as a form. It runs the model of `mqlab capacity`, and its fields have the names of the flags.
 *
 * The URL holds the fields that differ from their defaults (`#planner=ingress=1GB/s`), so a link shows the same plan.
 */
import { RECORDED_CONSTANTS } from '@mqlab/bench/capacity/kafka/recorded.ts';
import { CATALOG, DEFAULT_INSTANCE } from '@mqlab/bench/capacity/model/catalog.ts';
import { COMPRESSIONS, type Compression } from '@mqlab/bench/capacity/model/constants.ts';
import { diskReadsOf } from '@mqlab/bench/capacity/model/constraints.ts';
import { DEFAULT_POLICY, type Question } from '@mqlab/bench/capacity/model/question.ts';
import type { Recovery } from '@mqlab/bench/capacity/model/recovery.ts';
import { type ClusterPlan, sizeCluster } from '@mqlab/bench/capacity/model/size-cluster.ts';
import { durationSeconds, numberWithin, parseRate, parseSize } from '@mqlab/bench/capacity/model/units.ts';
import { formatNumber, formatQuantity } from '@mqlab/reports/format.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { type JSX, render } from 'preact';
import { PLANNER_WORDS, type PlannerWords } from './planner-words.ts';

const DEFAULTS = {
  ingress: '100MB/s',
  'peak-factor': '2',
  bytes: '1024',
  compression: 'none',
  replicas: '3',
  retention: '3d',
  'consumer-groups': '1',
  instance: DEFAULT_INSTANCE,
  'disk-size': '8TB',
  zones: '3',
  tolerate: '1',
};
type Field = keyof typeof DEFAULTS;
type Values = Readonly<Record<Field, string>>;

const FIELDS = Object.keys(DEFAULTS) as Field[];
const CHOICES: Partial<Record<Field, readonly string[]>> = {
  compression: COMPRESSIONS,
  instance: [...CATALOG.instances.keys()],
  tolerate: ['0', '1', '2', 'zone'],
};

class InvalidField extends Error {
  readonly field: Field;

  constructor(field: Field) {
    super(field);
    this.field = field;
  }
}

function questionOf(values: Values): Question {
  const read = <T,>(field: Field, parse: (name: string, text: string) => T): T => {
    try {
      return parse(field, values[field]);
    } catch {
      throw new InvalidField(field);
    }
  };
  const count = (field: Field, min: number, max: number): number =>
    read(field, (...args) => numberWithin(...args, { min, max, whole: true }));
  const zones = count('zones', values.tolerate === 'zone' ? 2 : 1, 100);
  const topic = {
    name: 'topic',
    bytesPerSecond: read('ingress', parseRate),
    peakFactor: read('peak-factor', (...args) => numberWithin(...args, { min: 1, max: 100_000 })),
    recordBytes: read('bytes', (...args) => numberWithin(...args, { min: 1, max: 1e8, whole: true, unit: 'bytes' })),
    compression: values.compression as Compression,
    replicas: count('replicas', 1, 100),
    retentionSeconds: read('retention', durationSeconds),
    consumerGroups: count('consumer-groups', 0, 10_000),
    consumerMsPerRecord: null,
  };
  return {
    ...DEFAULT_POLICY,
    zones,
    tolerate: values.tolerate === 'zone' ? 'zone' : Number(values.tolerate),
    topics: [topic],
    hardware: { ...CATALOG.instances.get(values.instance)!, diskBytes: read('disk-size', parseSize) },
    prices: CATALOG.prices,
    constants: RECORDED_CONSTANTS,
  };
}

function Result({ values, words }: { values: Values; words: PlannerWords }): JSX.Element {
  let question: Question;
  let plan: ClusterPlan;
  try {
    question = questionOf(values);
    plan = sizeCluster(question);
  } catch (error) {
    if (!(error instanceof InvalidField || error instanceof RangeError)) throw error;
    const field = error instanceof InvalidField ? error.field : null;
    return <p role="alert">{field === null ? words.tooLarge : words.invalid(words.fields[field], DEFAULTS[field])}</p>;
  }
  const time = (recovery: Recovery | null): string =>
    recovery === null ? '–' : recovery.seconds === null ? words.never : formatQuantity(recovery.seconds, 's');
  const facts = [
    formatNumber(plan.partitions),
    `$${formatNumber(Math.round(plan.cost.total!))}`,
    time(plan.rebuild),
    time(plan.drain),
    time(plan.drainByBrokers),
  ];
  // Values that parse contain no shell syntax.
  const flags = FIELDS.map((field) => `--${field} ${values[field].replace(/\s/g, '')}`);
  return (
    <>
      <div role="status">
        <h2>{words.answer(formatNumber(plan.brokers), words.constraints[plan.bottleneck])}</h2>
      </div>
      <table>
        <tr>
          {words.columns.map((column) => (
            <th key={column}>{column}</th>
          ))}
        </tr>
        {plan.constraints.map(({ name, utilization, limit, brokers }) => (
          <tr key={name}>
            <td>{words.constraints[name]}</td>
            <td>
              {name === 'availability' ? '' : `${Math.round(utilization * 100)} % / ${Math.round(limit * 100)} %`}
            </td>
            <td>{formatNumber(brokers)}</td>
          </tr>
        ))}
      </table>
      <ul>
        {words.facts.map((label, i) => (
          <li key={label}>
            {label}
            <strong>{facts[i]}</strong>
          </li>
        ))}
      </ul>
      {diskReadsOf(question, plan.demand, plan.survivors) > 0 && <p>{words.smallMemory}</p>}
      <p>{words.limits}</p>
      <p>
        <code>npx mqlab capacity {flags.join(' ')} --explain</code>
      </p>
    </>
  );
}

function valuesInUrl(): Values {
  const given = new URLSearchParams(location.hash.split('=').slice(1).join('='));
  const valueOfField = (field: Field): string => {
    const value = given.get(field);
    return value === null || CHOICES[field]?.includes(value) === false ? DEFAULTS[field] : value;
  };
  return Object.fromEntries(FIELDS.map((field) => [field, valueOfField(field)])) as Values;
}

export function showPlanner(section: HTMLElement, values: Values = valuesInUrl()): void {
  const words = PLANNER_WORDS[section.lang as Language];
  const onInput = ({ currentTarget }: Event): void => {
    const { name, value } = currentTarget as HTMLInputElement;
    const next = { ...values, [name]: value };
    const changed = FIELDS.filter((field) => next[field] !== DEFAULTS[field]).map((field) => [field, next[field]]);
    showPlanner(section, next);
    history.replaceState(null, '', `#${section.id}${changed.length === 0 ? '' : `=${new URLSearchParams(changed)}`}`);
  };
  const control = (field: Field): JSX.Element => {
    const props = { id: `${section.id}.${field}`, name: field, value: values[field], onInput };
    const options = CHOICES[field]?.map((choice) => <option key={choice}>{choice}</option>);
    return options === undefined ? <input {...props} autocomplete="off" /> : <select {...props}>{options}</select>;
  };
  render(
    <>
      <div class="fields">
        {FIELDS.map((field) => (
          <label key={field} for={`${section.id}.${field}`}>
            {words.fields[field]}
            {control(field)}
          </label>
        ))}
      </div>
      <Result values={values} words={words} />
    </>,
    section.querySelector('.place')!,
  );
}
