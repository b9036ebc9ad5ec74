/**
 * The capacity planner as a form. It runs the model of `mqlab capacity`, and its fields have the names of the flags.
 *
 * The URL holds the fields that differ from their defaults (`#planner=ingress=1GB/s`), so a link shows the same plan.
 */

import { topicOf } from '@mqlab/bench/capacity/input/topic-fields.ts';
import { RECORDED_CONSTANTS } from '@mqlab/bench/capacity/measurement/kafka/recorded.ts';
import { type Alternative, bottleneckOf, optimizeDesigns } from '@mqlab/bench/capacity/model/alternatives.ts';
import { DEFAULT_INSTANCE, DEFAULT_PROVIDER } from '@mqlab/bench/capacity/model/catalog.ts';
import { COMPRESSIONS } from '@mqlab/bench/capacity/model/constants.ts';
import { diskReadsOf } from '@mqlab/bench/capacity/model/constraints.ts';
import { growsForever } from '@mqlab/bench/capacity/model/growth.ts';
import type { SearchSpace } from '@mqlab/bench/capacity/model/optimize.ts';
import { DEFAULT_POLICY, type Question } from '@mqlab/bench/capacity/model/question.ts';
import type { Recovery } from '@mqlab/bench/capacity/model/recovery.ts';
import { assessCluster, type ClusterPlan, sizeCluster } from '@mqlab/bench/capacity/model/size-cluster.ts';
import { designViolations, type Violation, violationsOf } from '@mqlab/bench/capacity/providers/limits.ts';
import { machinesText } from '@mqlab/bench/capacity/providers/order.ts';
import { PROVIDERS } from '@mqlab/bench/capacity/providers/providers.ts';
import { withVolume } from '@mqlab/bench/capacity/providers/volume.ts';
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { numberWithin, parseSize } from '@mqlab/core/support/units.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { type JSX, render } from 'preact';
import { adviceTexts, dollars } from './planner-advice.ts';
import { PLANNER_WORDS, type PlannerWords } from './planner-words.ts';

const DEFAULTS = {
  ingress: '100MB/s',
  'peak-factor': '2',
  bytes: '1024',
  compression: 'none',
  producers: '10',
  'batch-size': '16KiB',
  linger: '5ms',
  replicas: '3',
  retention: '3d',
  'consumer-groups': '1',
  provider: DEFAULT_PROVIDER.name,
  optimize: 'on',
  instance: DEFAULT_INSTANCE,
  'disk-size': '8TB',
  zones: '3',
  tolerate: '1',
  tls: 'default',
};
type Field = keyof typeof DEFAULTS;
type Values = Readonly<Record<Field, string>>;

const FIELDS = Object.keys(DEFAULTS) as Field[];

function choicesOf(field: Field, provider: string): readonly string[] | undefined {
  const choices: Partial<Record<Field, readonly string[]>> = {
    compression: COMPRESSIONS,
    provider: [...PROVIDERS.keys()],
    optimize: ['on', 'off'],
    tls: ['default', 'on', 'off'],
    instance: [...(PROVIDERS.get(provider) ?? DEFAULT_PROVIDER).instances.keys()],
    tolerate: ['0', '1', '2', 'zone'],
  };
  return choices[field];
}

/** The optimizer chooses the machine, and some machines come with their storage. */
function applies(field: Field, values: Values): boolean {
  if (field !== 'instance' && field !== 'disk-size') return true;
  const type = PROVIDERS.get(values.provider)!.instances.get(values.instance)!;
  return values.optimize === 'off' && (field === 'instance' || type.diskBytesPerSecondMax !== undefined);
}

/** @throws UsageError that starts with the flag of the invalid field. */
function questionOf(values: Values): Question {
  const { ingress, bytes, compression, producers, linger, replicas, retention } = values;
  const topic = topicOf('topic', {
    ...{ ingress, bytes, compression, producers, linger, replicas, retention },
    ...{
      peakFactor: values['peak-factor'],
      batchSize: values['batch-size'],
      consumerGroups: values['consumer-groups'],
    },
  });
  const { instances, volume, prices, targetUtilization, usesTls } = PROVIDERS.get(values.provider)!;
  const type = instances.get(values.instance)!;
  return {
    ...DEFAULT_POLICY,
    zones: numberWithin('--zones', values.zones, { min: values.tolerate === 'zone' ? 2 : 1, max: 100, whole: true }),
    tolerate: values.tolerate === 'zone' ? 'zone' : Number(values.tolerate),
    targetUtilization: targetUtilization ?? DEFAULT_POLICY.targetUtilization,
    tls: values.tls === 'default' ? usesTls : values.tls === 'on',
    topics: [topic],
    hardware: applies('disk-size', values)
      ? withVolume(type, volume!, parseSize('--disk-size', values['disk-size']))
      : type,
    prices,
    constants: RECORDED_CONSTANTS,
  };
}

interface Answer {
  readonly question: Question;
  readonly plan: ClusterPlan;
  /** The constraint that sets the number of brokers, if the disks were sized to fit. */
  readonly sizedBy?: ClusterPlan['bottleneck'];
  readonly alternatives: readonly Alternative[];
  /** Null if the machines were given. */
  readonly space: SearchSpace | null;
}

function limitText(violations: readonly Violation[], words: PlannerWords): string {
  return violations.map((each) => words.violation(each)).join(' ');
}

/** Returns the reason if there is no plan. */
function answerOf(values: Values, words: PlannerWords): Answer | string {
  try {
    const asked = questionOf(values);
    if (values.optimize === 'off') return { question: asked, plan: sizeCluster(asked), alternatives: [], space: null };
    const space = { types: [...PROVIDERS.get(values.provider)!.instances.values()] };
    const optimized = optimizeDesigns(asked, space, true);
    if (optimized === null) return limitText(designViolations(asked), words) || words.notSold;
    const question = { ...asked, hardware: optimized.cheapest.hardware };
    const plan = assessCluster(question, optimized.cheapest.brokers);
    return {
      question,
      plan,
      sizedBy: bottleneckOf(question, space, plan.brokers),
      alternatives: optimized.alternatives,
      space,
    };
  } catch (error) {
    if (error instanceof RangeError) return words.tooLarge;
    const field = FIELDS.find((each) => error instanceof UsageError && error.message.startsWith(`--${each} `));
    if (field === undefined) throw error;
    return words.invalid(words.fields[field], DEFAULTS[field]);
  }
}

function timeOf(recovery: Recovery | null, words: PlannerWords): string {
  return recovery === null ? '–' : recovery.seconds === null ? words.never : words.duration(recovery.seconds);
}

function Table({ head, rows }: { head: readonly string[]; rows: readonly (readonly string[])[] }): JSX.Element {
  return (
    <table>
      <tr>
        {head.map((column) => (
          <th key={column}>{column}</th>
        ))}
      </tr>
      {rows.map((row) => (
        <tr key={row.join()}>
          {row.map((cell, i) => (
            <td key={head[i]}>{cell}</td>
          ))}
        </tr>
      ))}
    </table>
  );
}

function commandOf(values: Values): string {
  const flags = FIELDS.filter((field) => applies(field, values)).flatMap((field) => {
    if (field === 'optimize') return values.optimize === 'on' ? ['--optimize'] : [];
    if (field === 'tls') return values.tls === 'default' ? [] : [values.tls === 'on' ? '--tls' : '--no-tls'];
    return field === 'provider' && values.provider === DEFAULTS.provider
      ? []
      : [`--${field}`, shellWord(values[field].trim())];
  });
  return `npx mqlab capacity ${flags.join(' ')} --explain`;
}

function Result({ values, words }: { values: Values; words: PlannerWords }): JSX.Element {
  const answer = answerOf(values, words);
  if (typeof answer === 'string') return <p role="alert">{answer}</p>;
  const { question, plan, alternatives, sizedBy = plan.bottleneck } = answer;
  const violations = violationsOf(question, plan.brokers);
  const isSold = violations.every(({ isQuota }) => isQuota);
  const count = formatNumber(plan.brokers);
  const headline = sizedBy === 'availability' ? words.minimum(count) : words.answer(count, words.constraints[sizedBy]);
  const facts = [
    machinesText(question, plan.brokers),
    formatNumber(plan.partitions),
    isSold ? dollars(plan.cost.total!) : '–',
    ...[plan.rebuild, plan.drain, plan.drainByBrokers].map((each) => timeOf(each, words)),
  ];
  const constraints = plan.constraints
    .filter(({ capacity }) => capacity < Infinity)
    .map(({ name, utilization, limit, brokers }) => [
      words.constraints[name],
      name === 'availability' ? '' : `${Math.round(utilization * 100)} % / ${Math.round(limit * 100)} %`,
      formatNumber(brokers),
    ]);
  const others = alternatives.map((each) => [
    dollars(each.plan.cost.total!),
    machinesText(each.question, each.plan.brokers),
    timeOf(each.plan.rebuild, words),
    each.changes.map((change) => words.changes[change]).join(words.separator) || words.changes.instance,
  ]);
  return (
    <>
      <div role="status">
        <h2>{isSold ? headline : words.cannotBeOrdered}</h2>
      </div>
      {violations.length > 0 && <p role="alert">{limitText(violations, words)}</p>}
      {isSold && adviceTexts({ ...answer, sizedBy }, words).map((text) => <p key={text}>{text}</p>)}
      <Table head={words.columns} rows={constraints} />
      <ul>
        {words.facts.map((label, i) => (
          <li key={label}>
            {label}
            <strong>{facts[i]}</strong>
          </li>
        ))}
      </ul>
      {others.length > 0 && <Table head={words.alternatives} rows={others} />}
      {question.topics.some(growsForever) && <p>{words.unlimited}</p>}
      {diskReadsOf(question, plan.demand, plan.survivors) > 0 && <p>{words.smallMemory}</p>}
      {question.hardware.rated === undefined && (
        <p>
          {question.zones > 1 && question.tolerate !== 'zone' && words.notZone}
          {question.tls ? words.withTls : words.noTls}
        </p>
      )}
      <p>{words.prices(PROVIDERS.get(values.provider)!)}</p>
      <p>{words.limits}</p>
      <p>
        <code>{commandOf(values)}</code>
      </p>
    </>
  );
}

/** An instance type of another provider becomes this provider's default. */
function withKnownInstance(values: Values): Values {
  const { instances, defaultInstance } = PROVIDERS.get(values.provider)!;
  return instances.has(values.instance) ? values : { ...values, instance: defaultInstance };
}

/** Reports a damaged link if the URL has an unknown field or choice. The result names any other invalid value. */
function valuesInUrl(section: HTMLElement): Values {
  const given = new URLSearchParams(location.hash.split('=').slice(1).join('='));
  // A link that names a machine means that machine.
  const values = { ...DEFAULTS, ...(given.has('instance') || given.has('disk-size') ? { optimize: 'off' } : {}) };
  for (const [name, value] of given) {
    const field = FIELDS.find((each) => each === name);
    if (field === undefined || choicesOf(field, given.get('provider') ?? '')?.includes(value) === false)
      section.dispatchEvent(new Event('damaged'));
    else values[field] = value;
  }
  return withKnownInstance(values);
}

export function showPlanner(section: HTMLElement, values: Values = valuesInUrl(section)): void {
  const words = PLANNER_WORDS[section.lang as Language];
  const onInput = ({ currentTarget }: Event): void => {
    const { name, value } = currentTarget as HTMLInputElement;
    const next = withKnownInstance({ ...values, [name]: value });
    const changed = FIELDS.filter((field) => applies(field, next) && next[field] !== DEFAULTS[field]).map((field) => [
      field,
      next[field],
    ]);
    showPlanner(section, next);
    history.replaceState(
      history.state,
      '',
      `#${section.id}${changed.length === 0 ? '' : `=${new URLSearchParams(changed)}`}`,
    );
  };
  const control = (field: Field): JSX.Element => {
    const props = {
      id: `${section.id}.${field}`,
      name: field,
      value: applies(field, values) ? values[field] : '',
      disabled: !applies(field, values),
      onInput,
    };
    const options = choicesOf(field, values.provider)?.map((choice) => (
      <option key={choice} value={choice}>
        {field === 'provider' ? PROVIDERS.get(choice)!.title : (words.choices[field]?.[choice] ?? choice)}
      </option>
    ));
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
