import { type ClusterImage, TOPIC_RESOURCE } from '../../controller/image.ts';
import type { Settings } from '../config/settings.ts';
import { RateWindow, type WindowShape } from './rate-window.ts';

/**
 * Replication throttling (KIP-73), which leaves bandwidth for clients during a reassignment. Replicas listed in the
 * topic's `*.replication.throttled.replicas` are limited to the broker's `*.replication.throttled.rate`. Replicas in
 * the ISR are exempt.
 *
 * There is one instance for the leader side and one for the follower side. The rate is shared by all throttled
 * replicas.
 */
type Side = 'leader' | 'follower';

const NOBODY: ReadonlySet<number> = new Set();

export class ReplicationThrottle {
  private readonly side: Side;
  private readonly image: ClusterImage;
  private readonly settings: Settings;
  private readonly shape: WindowShape;
  private readonly window: RateWindow;
  /** Parsed settings, kept until one changes. */
  private revision = -1;
  private bytesPerSecondMax = Number.POSITIVE_INFINITY;
  private readonly named = new Map<string, ReadonlySet<number> | 'all'>();

  constructor(side: Side, image: ClusterImage, settings: Settings, shape: WindowShape) {
    this.side = side;
    this.image = image;
    this.settings = settings;
    this.shape = shape;
    this.window = new RateWindow(shape, { isPadded: false });
  }

  /** How long the replica has to wait. */
  waitMs(topic: string, partition: number, nowMs: number): number {
    this.refresh();
    if (this.bytesPerSecondMax >= Number.MAX_SAFE_INTEGER || !this.isNamed(topic, partition)) return 0;
    return Math.min(this.window.throttleMs(this.bytesPerSecondMax, nowMs), this.shape.sampleMs);
  }

  record(topic: string, partition: number, bytes: number, nowMs: number): void {
    this.refresh();
    if (bytes > 0 && this.isNamed(topic, partition)) this.window.record(bytes, nowMs);
  }

  private isNamed(topic: string, partition: number): boolean {
    let named = this.named.get(topic);
    if (named === undefined) this.named.set(topic, (named = this.namedOf(topic)));
    return named === 'all' || named.has(partition);
  }

  private refresh(): void {
    const { configRevision } = this.image;
    if (this.revision === configRevision) return;
    this.revision = configRevision;
    this.named.clear();
    this.bytesPerSecondMax = this.settings.number(`${this.side}.replication.throttled.rate`);
  }

  /** `*`, or PARTITION:BROKER,… */
  private namedOf(topic: string): ReadonlySet<number> | 'all' {
    const text = this.image.configsOf(TOPIC_RESOURCE, topic).get(`${this.side}.replication.throttled.replicas`) ?? '';
    if (text.trim() === '*') return 'all';
    if (text.trim() === '') return NOBODY;
    const { nodeId } = this.settings.atStart;
    const pairs = text.split(',').map((each) => each.split(':').map(Number));
    return new Set(pairs.filter(([, broker]) => broker === nodeId).map(([partition]) => partition!));
  }
}
