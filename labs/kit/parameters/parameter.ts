/**
 * The declaration of a lab's parameter. Help, validation, sweeps, the page's controls, run data and replay tokens all
 * derive from it.
 */

/** A sentence in English, or in both languages. */
export type LabText = string | { readonly en: string; readonly zh: string };

/** A `count` is an integer. A `share` is from 0 to 1, and is written as `30%`. A value in `ms` may be written as `2s`. */
export type ParameterUnit = 'count' | 'number' | 'share' | 'ms' | 'records/s' | 'bytes' | 'bytes/s';

export interface NumberParameter {
  /** One sentence for `mqlab lab show`. */
  readonly about: LabText;
  /** Default: `count`. */
  readonly unit?: ParameterUnit;
  readonly min: number;
  readonly max: number;
  /** Without one, `about` says what the lab does if the parameter is not set. */
  readonly default?: number;
}

interface ChoiceParameter {
  /** One sentence for `mqlab lab show`. */
  readonly about: LabText;
  readonly choices: readonly string[];
  /** Without one, `about` says what the lab does if the parameter is not set. */
  readonly default?: string;
}

export type Parameter = NumberParameter | ChoiceParameter;

/** By the name that `--set` uses, such as `hot-key`. */
export type LabParameters = Readonly<Record<string, Parameter>>;

export type ParameterValue = number | string;

/** The values that the user has set, in the units of their declarations. */
export type ParameterValues = Readonly<Record<string, ParameterValue>>;

/** A value for each declared parameter. It is undefined if the parameter has no default and was not set. */
export type ValuesOf<Declared extends LabParameters> = {
  readonly [Name in keyof Declared]:
    | (Declared[Name] extends ChoiceParameter ? Declared[Name]['choices'][number] : number)
    | (Declared[Name] extends { readonly default: ParameterValue } ? never : undefined);
};

export function withDefaults<Declared extends LabParameters>(
  declared: Declared,
  given: ParameterValues = {},
): ValuesOf<Declared> {
  const defaults = Object.fromEntries(Object.entries(declared).map(([name, parameter]) => [name, parameter.default]));
  return { ...defaults, ...given } as ValuesOf<Declared>;
}

export function textIn(language: 'en' | 'zh', text: LabText): string {
  return typeof text === 'string' ? text : text[language];
}
