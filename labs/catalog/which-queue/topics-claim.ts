/** What C91 claims for a product: a range of topic counts, and the share of throughput that remains. */

export interface TopicsClaim {
  /** The topic counts at both ends of the range. */
  readonly from: number;
  readonly to: number;
  /** The claim's wording for that range. */
  readonly words: string;
  /** The claim holds if the remaining share (1 means all) is within these bounds. */
  readonly keptMin: number;
  readonly keptMax: number;
  /** The published drop in percent between `fallFrom` and `fallTo` topics. It is not measured here. */
  readonly fallPercent: number;
  readonly fallFrom: number;
  readonly fallTo: number;
}

const PUBLISHED = { fallFrom: 64, fallTo: 256 };

export const TOPICS_CLAIMS = {
  // "Steeply" is read as: at most half is left. The range is that of the published test.
  Kafka: { from: 64, to: 256, words: 'from tens to hundreds', keptMin: 0, keptMax: 0.5, fallPercent: 98, ...PUBLISHED },
  // "Little" is read as: at least four fifths are left.
  RocketMQ: {
    from: 64,
    to: 1_000,
    words: 'at hundreds or thousands',
    keptMin: 0.8,
    keptMax: Number.POSITIVE_INFINITY,
    fallPercent: 16,
    ...PUBLISHED,
  },
} as const satisfies Readonly<Record<string, TopicsClaim>>;

export function sourceOfFall({ fallFrom, fallTo }: TopicsClaim): string {
  return `a RocketMQ vendor's published test, ${fallFrom} to ${fallTo} topics; not measured here`;
}
