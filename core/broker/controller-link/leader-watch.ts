import type { Clock, Timer } from '../../ports/clock.ts';
import type { MetadataQuorum } from '../../quorum/metadata-quorum.ts';

/** Tells the operator, once per outage, that a node without static voters has no leader, and what it needs for one. */
const INTERVAL_MS = 1000;
/** Longer than an election with the default timeouts. */
const SILENT_CHECKS = 10;

export class LeaderWatch {
  private readonly clock: Clock;
  private readonly quorum: MetadataQuorum;
  private readonly onProblem: (message: string) => void;
  private timer: Timer | null = null;
  private heardMs: number | undefined;
  private silentChecks = 0;

  constructor(clock: Clock, quorum: MetadataQuorum, onProblem: (message: string) => void) {
    this.clock = clock;
    this.quorum = quorum;
    this.onProblem = onProblem;
  }

  start(): void {
    this.timer = this.clock.setTimer(INTERVAL_MS, () => {
      const heardMs = this.quorum.lastLeader?.heardMs;
      const isHeard = this.quorum.isLeader || (heardMs !== undefined && heardMs !== this.heardMs);
      this.heardMs = heardMs;
      this.silentChecks = isHeard ? 0 : this.silentChecks + 1;
      if (this.silentChecks === SILENT_CHECKS) this.onProblem(`the quorum has no leader. ${leaderAdvice(this.quorum)}`);
      this.start();
    });
  }

  stop(): void {
    this.timer?.cancel();
  }
}

export function leaderAdvice({ voters }: MetadataQuorum): string {
  if (voters.ids.length === 0) {
    return 'Check that controller.quorum.bootstrap.servers is right, that no other node has this node.id, and that a majority of the voters is online. A new cluster needs a controller that was formatted with --standalone or --initial-controllers';
  }
  const keys = voters.all.map(({ nodeId, directoryId }) =>
    directoryId ? `${nodeId} (directory id ${directoryId})` : nodeId,
  );
  return `It needs ${voters.majority} of the voters ${keys.join(', ')}. A node with a new directory does not count`;
}
