/**
 * The worker program that runs labs, with the same broker, client, application and checkers as the command line.
 *
 * A replay token produces a byte-identical history in both places. Runs execute one at a time in request order.
 */
import type { ProgramContext, Receive } from './program.ts';
import { type PlayedMoment, type PlayedStory, playMoments, playStory, replay, type StoryRequest } from './story-run.ts';

/** A `moments` request gets one `moment` response per result, then `done`. */
export type LabRequest = { readonly id: number } & (
  | { readonly kind: 'replay'; readonly token: string }
  | { readonly kind: 'story' | 'moments'; readonly wish: StoryRequest }
);
export type LabResponse = { readonly id: number } & (
  | { readonly kind: 'replay'; readonly historyHash: string }
  | { readonly kind: 'story'; readonly story: PlayedStory }
  | { readonly kind: 'moment'; readonly moment: PlayedMoment }
  | { readonly kind: 'done' }
  | { readonly kind: 'failed'; readonly why: string }
);

export function start({ post, loadLab }: ProgramContext<LabResponse>): Receive<LabRequest> {
  /** Runs are queued, so other requests are served between the runs of a `moments` request. */
  let last: Promise<unknown> = Promise.resolve();
  const alone = <T>(run: () => Promise<T>): Promise<T> => {
    const done = last.then(run);
    last = done.catch(() => {});
    return done;
  };
  let listing = 0;
  const list = async (id: number, wish: StoryRequest): Promise<void> => {
    const mine = ++listing;
    const moments = playMoments(wish, loadLab);
    // A newer `moments` request cancels this one.
    while (mine === listing) {
      const { value, done } = await alone(() => moments.next());
      if (done) break;
      if (value !== null) post({ id, kind: 'moment', moment: value });
    }
    post({ id, kind: 'done' });
  };
  const answer = async (request: LabRequest): Promise<void> => {
    const { id } = request;
    switch (request.kind) {
      case 'moments':
        return list(id, request.wish);
      case 'story':
        return post({ id, kind: 'story', story: await alone(() => playStory(request.wish, loadLab)) });
      case 'replay':
        return post({
          id,
          kind: 'replay',
          historyHash: (await alone(() => replay(request.token, loadLab))).historyHash,
        });
    }
  };
  return (request) => answer(request).catch((error) => post({ id: request.id, kind: 'failed', why: String(error) }));
}
