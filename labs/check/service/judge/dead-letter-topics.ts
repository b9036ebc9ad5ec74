/** Decides whether a topic holds dead letters. Behavior decides, and the name only breaks ties. */
import { wordsOf } from '../text/words.ts';

interface TopicUse {
  /** Every message reached it without faults. */
  readonly isRoutine: boolean;
  /** It got messages only after their calls had failed, or if they were poison. */
  readonly followsFailures: boolean;
  /** Its records have the content of their messages, and not only the id. */
  readonly hasCopies: boolean;
  /** The service consumes it. */
  readonly isRead: boolean;
}

export function hasDeadLetterName(topic: string): boolean {
  return /\b(dl[qt]|dead ?letter(s|ed|queue|topic)?)\b/.test(wordsOf(topic));
}

/** What shows that a topic holds dead letters, or null if it does not. */
export function deadLetterSign(topic: string, use: TopicUse): 'behavior' | 'name' | null {
  const { isRoutine, followsFailures, hasCopies, isRead } = use;
  if (isRoutine && !followsFailures) return null;
  if (!isRoutine && followsFailures && hasCopies && !isRead) return 'behavior';
  return hasDeadLetterName(topic) ? 'name' : null;
}

/** Whether a record has most of the values of a message. It may wrap, escape or rename them. */
export function isCopy(record: string, message: string, id: string): boolean {
  const tokensOf = (text: string): string[] => text.replaceAll(id, ' ').match(/[a-z\d]+/gi) ?? [];
  const values = tokensOf(message.replace(/"[^"]*"\s*:|\b(true|false|null)\b/g, ' '));
  const found = new Set(tokensOf(record));
  return values.length === 0 || values.filter((each) => found.has(each)).length > values.length / 2;
}
