import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { parseAllDocuments } from 'yaml';

/** Every value stays text, so that `1.50`, `007` and `no` are read by the field that has them. */
export function parseYaml(text: string): unknown {
  const documents = parseAllDocuments(text.replace(/\r\n?/g, '\n').replaceAll('\u00a0', ' '), {
    schema: 'failsafe',
    merge: true,
  });
  const [problem] = documents.flatMap(({ errors }) => errors);
  if (problem !== undefined) throw new UsageError(`invalid YAML: ${problem.message.split('\n')[0]!.replace(/:$/, '')}`);
  try {
    const values = documents.map((each) => each.toJS({ maxAliasCount: 100_000 })).filter(Boolean);
    if (values.length > 1) throw new Error('expected one document');
    return values[0];
  } catch (error) {
    throw new UsageError(`invalid YAML: ${(error as Error).message}`);
  }
}
