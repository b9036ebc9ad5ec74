/** Whether the tolerated failure stops writes. The page imports this without the other warnings. */
import { en, joined } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { minIsrOf } from './demand.ts';
import type { Question, TopicLoad } from './question.ts';
import { namesText } from './words.ts';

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
export function writeStopNote(question: Question): Bilingual | null {
  const stopped = question.topics.filter((topic) => stopsWrites(question, topic));
  const warnings = [...new Set(stopped.map(minIsrOf))].map((minIsr) => {
    const topics = stopped.filter((topic) => minIsrOf(topic) === minIsr);
    const fewest = topics.reduce((least, { replicas }) => Math.min(least, replicas), Infinity);
    const names = topics.length < question.topics.length && namesText(topics.map(({ name }) => name));
    const [left, needed] = [replicasLeft(question, fewest), replicasForWrites(question, minIsr)];
    return en`The failure can leave ${left} of a partition's ${fewest} replicas${names && ' in '}${names}. With min.insync.replicas=${minIsr}, writes to it stop. A replication factor of ${needed} keeps writes going.`
      .zh`故障后，${names || '分区'}的${fewest}个副本可能只剩${left}个。在 min.insync.replicas=${minIsr} 时，该分区将无法写入。副本数设为${needed}才能继续写入。`;
  });
  return warnings.length === 0 ? null : joined(warnings);
}
