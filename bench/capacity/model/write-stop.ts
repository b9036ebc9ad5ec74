/** Whether the tolerated failure stops writes. The page imports this without the other warnings. */
import { minIsrOf } from './demand.ts';
import { namesText } from './names.ts';
import type { Question, TopicLoad } from './question.ts';

function replicasLeft({ tolerate, zones }: Question, replicas: number): number {
  return Math.max(0, replicas - (tolerate === 'zone' ? Math.ceil(replicas / zones) : tolerate));
}

/** Returns the lowest replication factor that leaves `minIsr` in-sync replicas after the tolerated failure. */
export function replicasForWrites({ tolerate, zones }: Question, minIsr = 2): number {
  return tolerate === 'zone' ? Math.ceil((minIsr * zones) / (zones - 1)) : minIsr + tolerate;
}

/** A topic without replication has a separate warning. */
export function stopsWrites(question: Question, topic: TopicLoad): boolean {
  return topic.replicas > 1 && topic.replicas < replicasForWrites(question, minIsrOf(topic));
}

/** Returns null if every replicated topic accepts writes after the tolerated failure. */
export function writeStopWarning(question: Question): string | null {
  const stopped = question.topics.filter((topic) => stopsWrites(question, topic));
  const warnings = [...new Set(stopped.map(minIsrOf))].map((minIsr) => {
    const topics = stopped.filter((topic) => minIsrOf(topic) === minIsr);
    const fewest = topics.reduce((least, { replicas }) => Math.min(least, replicas), Infinity);
    const where = topics.length === question.topics.length ? '' : ` in ${namesText(topics.map(({ name }) => name))}`;
    return (
      `The failure can leave ${replicasLeft(question, fewest)} of a partition's ${fewest} replicas${where}. ` +
      `With min.insync.replicas=${minIsr}, writes to it stop. ` +
      `A replication factor of ${replicasForWrites(question, minIsr)} keeps writes going.`
    );
  });
  return warnings.join(' ') || null;
}
