/**
 * One run: a campaign is queued at once, login codes follow, and one worker per topic calls the provider.
 *
 * Invariant: a mail that expires is dropped, so a login code that waits too long is lost. The run ends when every
 * worker has committed its whole topic.
 */
import { sleep } from '@mqlab/core/ports/clock.ts';
import { finalRead } from '../../kit/application/finish-run.ts';
import { haveCaughtUp, Places } from '../../kit/application/group-progress.ts';
import { memberOf } from '../../kit/application/group-settings.ts';
import { joinGroup } from '../../kit/application/linked-clients.ts';
import { Members, must } from '../../kit/application/members.ts';
import { sendRecorded } from '../../kit/application/recorded-send.ts';
import type { RunContext } from '../../kit/lab.ts';
import type { Deliver } from './app/deliver.ts';
import { CODE_GAP_MS, type MailPlan } from './plan.ts';
import { ProviderModel } from './provider-model.ts';
import { consume, newBulkBucket, POLL_MS, type Services, workerOf } from './worker.ts';

export interface Design {
  readonly deliver: Deliver;
  /** Whether login codes have a separate topic, group and worker. */
  readonly hasCodeTopic: boolean;
  /** How long the provider keeps an idempotency key. Default: longer than any run. */
  readonly keyRetentionMs?: number;
  /** Default: `CODE_LIFETIME_MS`. */
  readonly codeLifetimeMs?: number;
}

export const BULK_WORKER = 'c1';
const CODE_WORKER = 'c2';
/** A real code is valid for minutes. Its lifetime is scaled down with the campaign. */
export const CODE_LIFETIME_MS = 2_000;
export const DAY_MS = 86_400_000;
const SESSION_MS = 1_000;
const DRAIN_MS_MAX = 120_000;

export const isCode = (id: string): boolean => id.startsWith('code');

export async function runMails(plan: MailPlan, context: RunContext, design: Design): Promise<void> {
  const { target, recorder, client } = context;
  const { clock } = target;
  const { deliver, hasCodeTopic, keyRetentionMs = DAY_MS, codeLifetimeMs = CODE_LIFETIME_MS } = design;
  const names = hasCodeTopic ? [BULK_WORKER, CODE_WORKER] : [BULK_WORKER];
  const topicOf = (name: string): string => (hasCodeTopic ? (name === BULK_WORKER ? 'bulk' : 'urgent') : 'mails');
  const topics = names.map(topicOf);
  const admin = await target.app('operator').client(client).admin();
  for (const topic of topics) await admin.createTopic(topic, 1);

  const provider = new ProviderModel(context, keyRetentionMs);
  const services: Services = { recorder, provider, sentIds: new Set(), bulkBucket: newBulkBucket() };
  const places = new Places();
  const members = new Members(context, {
    names,
    faults: plan.faults,
    lookMs: POLL_MS,
    on: {
      'fail-work': (life) => {
        life.failure = new Error('The connection to the provider is lost');
      },
    },
    main: async (life) => {
      const topic = topicOf(life.name);
      const settings = { ...memberOf(topic, [topic], SESSION_MS), onAssigned: places.noteOf(life.name) };
      const worker = workerOf(life, services);
      await consume(await joinGroup(life, context, settings), (mail) => deliver(worker, mail));
    },
  });
  for (const name of names) members.start(name);
  await places.until(clock, () => names.every((name) => places.of(name) > 0));

  const shop = target.app('shop');
  const producer = await shop.client(client).producer({ lingerMs: 5 });
  const queue = async (id: string): Promise<void> => {
    const [worker, priority, lifetimeMs] = isCode(id)
      ? [CODE_WORKER, 'urgent', codeLifetimeMs]
      : [BULK_WORKER, 'bulk', DAY_MS];
    const headers = { priority, expires: `${clock.now() + lifetimeMs}` };
    must(await sendRecorded(producer, recorder, 'shop', { topic: topicOf(worker), key: id, value: id, headers }));
  };
  await Promise.all(Array.from({ length: plan.campaign }, (_, at) => queue(`ad${at + 1}`)));
  for (let code = 1; code <= plan.codes; code++) {
    await sleep(clock, CODE_GAP_MS.min + shop.ports.random.integer(CODE_GAP_MS.jitter));
    await queue(`code${code}`);
  }
  const isDrained = async (): Promise<boolean> =>
    (await Promise.all(topics.map((topic) => haveCaughtUp(admin, [topic], [topic])))).every(Boolean);
  await members.finish(isDrained, DRAIN_MS_MAX);
  // The checkers judge only committed records, so a run that stalls must not pass.
  if (!(await isDrained())) throw new Error(`The workers did not finish within ${DRAIN_MS_MAX} ms`);
  await producer.close();
  await admin.close();
  await finalRead(target, recorder, topics, { client });
}
