/**
 * Runs of labs in the page: the shipped broker and client, the lab's own application, the same checkers.
 *
 * Invariant: a replay token gives the history that it gives on the command line, byte for byte. One run at a time, in the order in which they were asked for.
 */
import type { ProgramContext, Receive } from './program.ts';
import { type PlayedMoment, type PlayedStory, playMoments, playStory, replay, type StoryWish } from './story-run.ts';

/** `moments` is answered by one `moment` each, then `done`. */
export type LabQuestion = { readonly id: number } & (
  | { readonly kind: 'replay'; readonly token: string }
  | { readonly kind: 'story' | 'moments'; readonly wish: StoryWish }
);
export type LabAnswer = { readonly id: number } & (
  | { readonly kind: 'replay'; readonly historyHash: string }
  | { readonly kind: 'story'; readonly story: PlayedStory }
  | { readonly kind: 'moment'; readonly moment: PlayedMoment }
  | { readonly kind: 'done' }
  | { readonly kind: 'failed'; readonly why: string }
);

export function start({ post, loadLab }: ProgramContext<LabAnswer>): Receive<LabQuestion> {
  /** Whoever waits is next: what is asked while moments are listed is answered between two of them. */
  let last: Promise<unknown> = Promise.resolve();
  const alone = <T>(run: () => Promise<T>): Promise<T> => {
    const done = last.then(run);
    last = done.catch(() => {});
    return done;
  };
  let listing = 0;
  const list = async (id: number, wish: StoryWish): Promise<void> => {
    const mine = ++listing;
    const moments = playMoments(wish, loadLab);
    // A newer list is wanted in place of this one.
    while (mine === listing) {
      const { value, done } = await alone(() => moments.next());
      if (done) break;
      if (value !== null) post({ id, kind: 'moment', moment: value });
    }
    post({ id, kind: 'done' });
  };
  const answer = async (question: LabQuestion): Promise<void> => {
    const { id } = question;
    switch (question.kind) {
      case 'moments':
        return list(id, question.wish);
      case 'story':
        return post({ id, kind: 'story', story: await alone(() => playStory(question.wish, loadLab)) });
      case 'replay':
        return post({
          id,
          kind: 'replay',
          historyHash: (await alone(() => replay(question.token, loadLab))).historyHash,
        });
    }
  };
  return (question) => answer(question).catch((error) => post({ id: question.id, kind: 'failed', why: String(error) }));
}
