/** A menu, or a slider and a text field, for a declared parameter. The field accepts what `--set` accepts. */
import { attempt } from '@mqlab/core/support/errors.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { LanguageContext } from '@mqlab/reports/cluster-view/language-context.ts';
import type { JSX } from 'preact';
import { useContext, useState } from 'preact/hooks';
import { type NumberParameter, type Parameter, textIn } from '../../../kit/parameters/parameter.ts';
import { parseValue, valueText } from '../../../kit/parameters/values.ts';
import { useExperimentWords } from './experiment-words.ts';

const SHARES = Array.from({ length: 21 }, (_, step) => step / 20);
/** The ranges span orders of magnitude, so the steps grow with the value. */
const AMOUNTS = [
  ...[1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 12, 16, 20, 24, 32, 48, 64, 100, 128, 200, 256, 500],
  ...[1e3, 1e4, 1e5].flatMap((power) => [power, 2 * power, 5 * power]),
];

function stopsOf({ unit, min, max, default: usual = min }: NumberParameter): number[] {
  const inner = (unit === 'share' ? SHARES : AMOUNTS).filter((stop) => stop > min && stop < max);
  return [...new Set([min, usual, max, ...inner])].sort((a, b) => a - b);
}

interface Props<Declared extends Parameter> {
  readonly id: string;
  readonly name: string;
  readonly parameter: Declared;
  /** As after `--set NAME=`. Undefined if it is not set. */
  readonly text?: string;
  readonly onChange: (text: string | undefined) => void;
  /** `onChange` also gets a text that is no value, so that a run can refuse it. */
  readonly keepsInvalid?: boolean;
}

export function ParameterControl({ parameter, ...props }: Props<Parameter>): JSX.Element {
  const words = useExperimentWords();
  const { id, name, text, onChange } = props;
  if (!('choices' in parameter)) return <NumberControl parameter={parameter} {...props} />;
  return (
    <div class="parameter">
      <label for={id}>{name}</label>
      <select
        id={id}
        class="wide"
        value={text ?? parameter.default ?? ''}
        aria-describedby={`${id}.about`}
        onChange={({ currentTarget }) => onChange(currentTarget.value || undefined)}
      >
        {parameter.default === undefined && <option value="">{words.unset}</option>}
        {parameter.choices.map((choice) => (
          <option key={choice}>{choice}</option>
        ))}
      </select>
      <small id={`${id}.about`}>{textIn(words.language, parameter.about)}</small>
    </div>
  );
}

function NumberControl({ id, name, parameter, text, onChange, keepsInvalid }: Props<NumberParameter>): JSX.Element {
  const words = useExperimentWords();
  const language = useContext(LanguageContext);
  const [draft, setDraft] = useState<{ readonly text: string; readonly isInvalid: boolean }>();
  const print = (value: number): string => valueText(parameter, value);
  const parse = (typed: string): number => Number(parseValue(name, parameter, typed));
  const value = text === undefined ? parameter.default : attempt(() => parse(text));
  const shown = value === undefined ? (text ?? '') : print(value);
  const isInvalid = draft?.isInvalid ?? (value === undefined && text !== undefined);
  const stops = stopsOf(parameter);
  const type = (typed: string): void => {
    try {
      onChange(typed.trim() === '' ? undefined : print(parse(typed)));
      setDraft({ text: typed, isInvalid: false });
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      if (keepsInvalid) onChange(typed);
      setDraft({ text: typed, isInvalid: true });
    }
  };
  const { min, max, unit = 'count' } = parameter;
  return (
    <div class="parameter">
      <label for={id}>{name}</label>
      <input
        type="range"
        max={stops.length - 1}
        value={stops.findIndex((stop) => stop >= (value ?? min))}
        aria-label={name}
        aria-valuetext={shown || words.unset}
        aria-describedby={`${id}.about`}
        onInput={({ currentTarget }) => onChange(print(stops[currentTarget.valueAsNumber]!))}
      />
      <input
        id={id}
        type="text"
        autocomplete="off"
        value={draft?.text ?? shown}
        placeholder={shown || words.unset}
        aria-invalid={isInvalid}
        maxLength={100}
        aria-describedby={`${id}.about`}
        onInput={({ currentTarget }) => type(currentTarget.value)}
        onBlur={() => setDraft(undefined)}
      />
      <small id={`${id}.about`}>{textIn(language, parameter.about)}</small>
      {isInvalid && <small role="alert">{words.allowed(print(min), print(max), unit === 'count')}</small>}
    </div>
  );
}
