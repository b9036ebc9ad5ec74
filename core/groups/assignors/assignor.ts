import type { TopicPartitions } from '../topic-partitions.ts';

/**
 * The input and output of a server-side assignor, which computes each member's target partitions. Assignors are pure.
 */
export interface AssignorMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  /** The existing topics that the member subscribes to. */
  readonly topicIds: ReadonlySet<string>;
  /** The member's current target, which a sticky assignor preserves. */
  readonly assigned: TopicPartitions;
}

export interface AssignmentSpec {
  readonly members: readonly AssignorMember[];
  /** The partition count of every subscribed topic, by topic id. */
  readonly partitionCounts: ReadonlyMap<string, number>;
  /** The partitions that may be assigned. Undefined means all. */
  readonly assignable?: TopicPartitions;
}

type Assignment = ReadonlyMap<string, TopicPartitions>;

export type Assignor = (spec: AssignmentSpec) => Assignment;

/** A mutable `Assignment`. */
export class AssignmentBuilder {
  private readonly assignment = new Map<string, Map<string, Set<number>>>();

  constructor(spec: AssignmentSpec) {
    for (const { memberId } of spec.members) this.assignment.set(memberId, new Map());
  }

  add(memberId: string, topicId: string, partition: number): void {
    const topics = this.assignment.get(memberId)!;
    const partitions = topics.get(topicId);
    if (partitions === undefined) topics.set(topicId, new Set([partition]));
    else partitions.add(partition);
  }

  build(): Assignment {
    return this.assignment;
  }
}
