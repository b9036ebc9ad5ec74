import { UsageError } from '@mqlab/core/support/usage-error.ts';
import * as v from 'valibot';

/** Validates the content of a user's file. The error names the field. */
export function parseFile<Schema extends v.GenericSchema>(
  name: string,
  schema: Schema,
  json: unknown,
): v.InferOutput<Schema> {
  const result = v.safeParse(schema, json);
  if (result.success) return result.output;
  const [issue] = result.issues;
  const path = v.getDotPath(issue) ?? 'the top level';
  if (issue.expected === 'never') throw new UsageError(`${name}: unknown field ${path}`);
  throw new UsageError(`${name}: ${path}: ${issue.input === undefined ? 'this field is required' : issue.message}`);
}
