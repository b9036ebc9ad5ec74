import { compared } from '../../common/measure/rounds.ts';
import { compareWithRevision, type RevisionComparison } from '../revision/revision.ts';

/** Runs the comparison and prints one JSON object per metric. `fields` are added to each object. */
export async function printComparison(
  comparison: RevisionComparison<Readonly<Record<string, number>>>,
  fields: Readonly<Record<string, number>> = {},
): Promise<void> {
  // Exiting runs the handlers that remove the worktree and the data directories.
  process.once('SIGINT', () => process.exit(130));
  const pairs = await compareWithRevision(comparison);
  for (const metric of Object.keys(pairs[0]!.a)) {
    const { a: other, b: here, ratio } = compared(pairs, (result) => result[metric]!);
    console.log(JSON.stringify({ metric, ...fields, against: comparison.against ?? 'itself', other, here, ratio }));
  }
}
