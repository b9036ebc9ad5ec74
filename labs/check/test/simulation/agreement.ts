/** Reads a cause beside its story, as a user does. It uses only their English words, and nothing of the judge. */
import type { Violation } from '../../service/result.ts';

type Told = Pick<Violation, 'cause' | 'story'>;

/** Words of a cause, and what the story must then show. */
const CLAIMS: readonly (readonly [words: RegExp, shows: (story: string) => boolean])[] = [
  [/was redelivered|a redelivered message|was delivered again|was fetched again/, isDeliveredAgain],
  [/a second copy/, (story) => /again|twice|cop(y|ies)|2 times/.test(story) || isDeliveredAgain(story)],
  [/Two instances/, (story) => new Set(story.match(/^\S+ \d+\b/gm)).size > 1],
  [/A call failed|A failed message|A send failed|errors outlasted/, (story) => FAILURE.test(story)],
  [/fails on (a message|one (record|message)) every time/, (story) => /exited|ERROR|times/.test(story)],
  [/commits an offset before it does the work/, isCommittedFirst],
  [/without processing it/, (story) => !/ sent "/.test(story)],
  [/did not consume/, (story) => !/timed out\..* (fetched|got) .* sent "/s.test(story)],
  [/During the rebalance/, (story) => /joined|left|SIGTERM|rebalance|started/.test(story)],
  [/when it shut down|On shutdown, the service/, (story) => /SIGTERM|SIGINT|exited/.test(story)],
];
const FAILURE = /fail|ERROR|unreachable|unavailable|closed|lost|denied|reject|gave up|HTTP [45]|down\b|nack|respon/i;

/** The words that the story does not support. */
export function unsupportedIn({ cause, story }: Told): string[] {
  const text = story.map((each) => each.text).join('\n');
  // Further sentences are about other effects, which have no story.
  const own = cause.split(/ For \S/)[0]!;
  return CLAIMS.flatMap(([words, shows]) => (words.test(own) && !shows(text) ? own.match(words)![0] : []));
}

function isDeliveredAgain(story: string): boolean {
  const deliveries = story.match(/^.* (fetched|got) .*$/gm) ?? [];
  return deliveries.length > 1 || deliveries.some((line) => /again|redelivered|twice|times/.test(line));
}

function isCommittedFirst(story: string): boolean {
  const [commitAt, workAt] = [story.search(/ committed /), story.search(/ sent "(?!BEGIN|COMMIT|SELECT)/)];
  return commitAt >= 0 && (workAt < 0 || commitAt < workAt);
}
