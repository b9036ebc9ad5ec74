/** `@platformatic/kafka` compiles dozens of JSON schemas when it loads. That would be most of the cost of each run. */
import { basename } from 'node:path';
import type { SourceFile } from './sources.ts';

type Validator = ((data: unknown) => boolean) & { errors?: unknown };

interface Ajv {
  readonly opts: { validateSchema: unknown };
  compile(schema: unknown): Validator;
}

/**
 * Makes the client compile each of its own schemas when it first uses it. Other files are left as they are.
 *
 * @param isOwn Whether the client itself is being evaluated.
 */
export function deferSchemas(file: SourceFile, exports: unknown, isOwn: () => boolean): void {
  if (file.package?.name !== '@platformatic/kafka' || basename(file.path) !== 'utils.js') return;
  const { ajv } = exports as { readonly ajv?: Ajv };
  if (ajv?.opts === undefined) return;
  const compile = ajv.compile.bind(ajv);
  // Checking a schema would compile the meta-schema, which is the largest of all.
  const compileUnchecked = (schema: unknown): Validator => {
    const { validateSchema } = ajv.opts;
    ajv.opts.validateSchema = false;
    try {
      return compile(schema);
    } finally {
      ajv.opts.validateSchema = validateSchema;
    }
  };
  ajv.compile = (schema) => {
    if (!isOwn()) return compile(schema);
    let compiled: Validator | undefined;
    const validate = (data: unknown): boolean => (compiled ??= compileUnchecked(schema))(data);
    return Object.defineProperty(validate, 'errors', { get: () => compiled?.errors });
  };
}
