/** The flags of `mqlab capacity --load-test`. */
import { type Flag, flag } from '@mqlab/core/cli/kit/flags.ts';

export interface LoadTestFlags {
  readonly loadTest?: boolean;
  readonly steps?: string;
  readonly stepTime?: string;
  readonly maxBytes?: string;
  readonly trogdor?: string;
  readonly catchUp?: string;
  /** True without a command. */
  readonly killBroker?: string | true;
  readonly startBroker?: string;
  readonly yes?: boolean;
}

export const STEPS_DEFAULT = '25%,50%,75%,100%,125%,150%,200%,250%';
export const STEP_TIME_DEFAULT = '30s';

export function loadTestFlags(): Flag[] {
  const parts = [
    flag('--steps <shares>', `Loads to test, as shares of the peak (default: ${STEPS_DEFAULT})`),
    flag('--step-time <time>', `Duration of each step (default: ${STEP_TIME_DEFAULT})`),
    flag('--max-bytes <size>', "Most bytes to write, with all replicas (default: half of each broker's free space)"),
    flag('--trogdor <url>', "Generate the load on the agents of this coordinator of Apache Kafka's Trogdor"),
    flag('--yes', 'Write to --bootstrap-server without a confirmation'),
    flag('--catch-up <size>', 'After the steps, build a backlog of this size and drain it at the peak').not(
      '--trogdor',
    ),
    flag(
      '--kill-broker [command]',
      'After the steps, kill broker {id} at the peak with this shell command. A local cluster needs no command',
    ).not('--trogdor'),
  ];
  return [
    flag('--load-test', "Run the plan's workload in rising steps, on --bootstrap-server or on a local cluster").not(
      '--measure',
      '--sample',
      '--explain',
    ),
    ...parts.map((each) => each.with('--load-test')),
    flag('--start-broker <command>', 'Shell command that starts broker {id}').with('--kill-broker'),
  ];
}
