/** Reads the phases of a load test from its flags, and announces them. */

import { parseSize } from '@mqlab/core/support/units.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { size } from '../../common/measure/quantities.ts';
import type { TestTopic } from '../../engine/generator.ts';
import { sizeAtLeast, time } from '../output/text.ts';
import type { LoadTestFlags } from './flags.ts';
import { backlogBytesPerSecondOf, type PhasePlan } from './phases/plan.ts';

type Flags = LoadTestFlags & { readonly bootstrapServer?: string };

/** A shorter pause is ordinary lag. A longer one and its drain would approach the retention of the test's topics. */
const BACKLOG_SECONDS = { min: 2, max: 6 * 3600 } as const;

function backlogSecondsOf(text: string, topics: readonly TestTopic[]): number {
  const [bytes, peak] = [parseSize('--catch-up', text), backlogBytesPerSecondOf(topics)];
  if (peak === 0) throw new UsageError('--catch-up needs a topic with traffic and a consumer group');
  const { min, max } = BACKLOG_SECONDS;
  if (bytes >= Math.floor(min * peak) && bytes <= max * peak) return bytes / peak;
  throw new UsageError(
    `--catch-up ${text}: expected ${sizeAtLeast(min * peak)} to ${size(max * peak)}, which the peak writes in ${time(min)} to ${time(max)}`,
  );
}

function checkKill({ killBroker, startBroker, bootstrapServer }: Flags, topics: readonly TestTopic[]): void {
  if (bootstrapServer === undefined) {
    if (killBroker !== true || startBroker !== undefined)
      throw new UsageError('Broker commands require --bootstrap-server. On a local cluster, give --kill-broker alone');
  } else {
    if (startBroker === undefined) throw new UsageError('--kill-broker requires --start-broker');
    // Without it, the command might kill another broker than the one that was checked and confirmed.
    for (const [verb, command] of Object.entries({ kill: killBroker, start: startBroker }))
      if (!String(command).includes('{id}'))
        throw new UsageError(`--${verb}-broker: expected a command with {id}, such as 'docker ${verb} kafka-{id}'`);
  }
  const single = topics.find(({ replicas }) => replicas < 2);
  if (single !== undefined)
    throw new UsageError(`--kill-broker needs at least 2 replicas, and topic ${single.name} has 1`);
}

/** Returns null if the test has only steps. */
export function phasePlanOf(flags: Flags, topics: readonly TestTopic[]): PhasePlan | null {
  const { catchUp, killBroker } = flags;
  if (catchUp === undefined && killBroker === undefined) return null;
  if (killBroker !== undefined) checkKill(flags, topics);
  const backlogSeconds = catchUp === undefined ? null : backlogSecondsOf(catchUp, topics);
  return { backlogSeconds, losesBroker: killBroker !== undefined };
}

export function phaseNotice({ backlogSeconds, losesBroker }: PhasePlan, seconds: number): string {
  const parts = [
    backlogSeconds !== null && `an unthrottled catch-up after a consumer pause of ${time(backlogSeconds)}`,
    losesBroker && 'the loss of a broker',
  ];
  return `The peak then runs for up to ${time(seconds)}, through ${parts.filter(Boolean).join(' and ')}.`;
}
