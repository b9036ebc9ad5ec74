/** A mistake in the user's lab file. It is never a verdict. */
import * as v from 'valibot';

export class LabFileError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'LabFileError';
  }
}

/** @throws TypeError that names the first invalid part of the value. */
export function checked<Schema extends v.GenericSchema>(
  schema: Schema,
  value: unknown,
  name: string,
): v.InferOutput<Schema> {
  const { output, issues } = v.safeParse(schema, value);
  if (issues === undefined) return output;
  // A misspelled name also leaves a required one missing.
  const { path = [], message } = issues.find(({ expected }) => expected === 'never') ?? issues[0];
  const keys = path.map(({ key }) => (typeof key === 'number' ? `[${key}]` : `.${String(key)}`));
  throw new TypeError(`${name}${keys.join('')}: ${message}`);
}
