/** Validates workload files. An error names the property, its value and the allowed values. */

export class WorkloadError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'WorkloadError';
  }
}

export interface Check {
  /** Describes the allowed values, for error messages. */
  readonly allowed: string;
  readonly holds: (value: unknown) => boolean;
}

export const NAME: Check = {
  allowed: 'lowercase letters, digits and hyphens',
  holds: (value) => typeof value === 'string' && /^[a-z][a-z0-9-]*$/.test(value),
};
export const DESCRIPTION: Check = {
  allowed: 'a non-empty string',
  holds: (value) => typeof value === 'string' && value !== '',
};
export const YES_OR_NO: Check = { allowed: 'true, false', holds: (value) => typeof value === 'boolean' };

export function integer(min: number, max: number): Check {
  return {
    allowed: `an integer from ${min} to ${max}`,
    holds: (value) => Number.isInteger(value) && (value as number) >= min && (value as number) <= max,
  };
}

export function integerOr(word: string, min: number, max: number): Check {
  const number = integer(min, max);
  return { allowed: `${number.allowed}, or "${word}"`, holds: (value) => value === word || number.holds(value) };
}

export function among(values: readonly string[]): Check {
  return {
    allowed: values.map((value) => JSON.stringify(value)).join(', '),
    holds: (value) => values.includes(value as string),
  };
}

/** @throws WorkloadError if a property is unknown, missing or invalid. Its message starts with `origin`. */
export function checkProperties<T>(value: unknown, checks: Readonly<Record<keyof T, Check>>, origin: string): T {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new WorkloadError(`${origin}: a workload must be a JSON object`);
  const given = value as Readonly<Record<string, unknown>>;
  for (const name of Object.keys(given))
    if (!Object.hasOwn(checks, name))
      throw new WorkloadError(`${origin}: unknown property ${name}; known: ${Object.keys(checks).join(', ')}`);
  for (const [name, { allowed, holds }] of Object.entries<Check>(checks)) {
    if (holds(given[name])) continue;
    const found = Object.hasOwn(given, name) ? JSON.stringify(given[name]) : 'is missing';
    throw new WorkloadError(`${origin}: ${name} ${found}; allowed: ${allowed}`);
  }
  return given as T;
}
