/** Words the warning about a finding that needed a repeat, and got none. */
import { exposedIn } from '../judge/idempotence.ts';
import { mayBeUnreadOutput } from '../judge/sightings.ts';
import { faultName } from '../plan/fault.ts';
import type { Warning } from '../result.ts';
import type { Confirmed } from '../search/repeat.ts';
import { cautionFor } from './remedies.ts';

export function unrepeatedWarningOf({ run, sighting }: Confirmed): Warning {
  const after = `after ${faultName(run.fault)}`;
  if (mayBeUnreadOutput(sighting))
    return {
      kind: 'lost-output',
      text: `The line for ${sighting.id} was missing ${after}. This did not repeat. Either the message was lost, or the line was still in a buffer.`,
      fix: 'To tell these apart, judge a database or a file in place of --effects-stdout.',
    };
  return sighting.kind === 'stuck'
    ? {
        kind: 'stall',
        text: `The service stalled once ${after}. This did not repeat.`,
        fix: 'If its backoff is that long on purpose, raise --stuck-timeout.',
      }
    : {
        kind: 'dead-letter',
        text: `${sighting.id} was dead-lettered ${after}, although no call for it was seen to fail. This did not repeat.`,
        fix: [
          'Validate pooled connections, and retry a call before you give up on its message.',
          ...cautionFor(exposedIn(sighting.history), sighting.history, 'en'),
        ].join(' '),
      };
}
