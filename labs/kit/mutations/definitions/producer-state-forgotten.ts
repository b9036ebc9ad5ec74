import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'producer-state-forgotten',
  file: 'core/log/log.ts',
  find: 'for (const batch of batchesIn(whole)) this.noteAppended(segment, batch);',
  replace: `for (const batch of batchesIn(whole)) {
          this.noteAppended(segment, batch);
          this.producers.reset(batch.nextOffset);
        }`,
  why: 'A follower keeps no producer state, so it cannot detect duplicates after it becomes leader.',
  caughtBy: ['DUPLICATE', 'LIVENESS', 'ABORTED-READ', 'TORN'],
  scenario: { lab: 'replication', id: 'storm' },
};
