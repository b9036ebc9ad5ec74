// A campaign and login codes have a topic and a worker each, but one mail provider. It allows 5 mails per second.
import { defineLab, type LabContext, type LabOutcome, type LabRecord } from 'mqlab';

/** The provider, modeled as a script with one token bucket for the whole account. Returns the HTTP status. */
function post({ redis, clock }: LabContext, mail: LabRecord): Promise<number> {
  return redis.script(`POST mail ${mail.id}`, ({ get, set, apply }) => {
    const fullAt = Math.max(get('bucket') ?? 0, clock.now()) + 200;
    if (fullAt > clock.now() + 1000) return 429;
    set('bucket', fullAt);
    apply(mail);
    return 202;
  });
}

/** Retries with exponential backoff and jitter. It drops a login code that has expired. */
async function deliver(context: LabContext, mail: LabRecord): Promise<void> {
  const { clock, parameters } = context;
  for (let attempt = 0; mail.value === 'ad' || clock.now() < mail.timestamp + parameters.lifetime; attempt++) {
    if ((await post(context, mail)) === 202) return;
    await clock.sleep(Math.random() * Math.min(200 * 2 ** attempt, 1000));
  }
}

export default defineLab({
  title: 'A notification system',
  parameters: {
    campaign: { about: 'The number of mails in the campaign.', min: 1, max: 100, default: 30 },
    cap: { about: 'The campaign’s mails per second, with the fix.', min: 1, max: 20, default: 4 },
    lifetime: { about: 'How long a login code is valid.', unit: 'ms', min: 1000, max: 600_000, default: 2000 },
  },
  redis: {},
  topics: { bulk: {}, urgent: {} },
  records: ({ campaign }) => [
    ...Array.from({ length: campaign }, () => ({ value: 'ad' })),
    ...[1130, 1070].map((delayMs) => ({ value: 'code', delayMs })),
  ],
  checks: ['no-loss', 'no-duplicates'],

  async producer({ source, producer }) {
    while (source.running) {
      const mails = await source.poll();
      await Promise.all(mails.map((mail) => producer.send(mail.value === 'ad' ? 'bulk' : 'urgent', mail)));
      await source.accept(mails);
    }
  },

  // Each new token goes to whichever request comes first, and the campaign has many more of them.
  async bug(context) {
    const { consumer } = context;
    while (consumer.running) {
      // #excerpt full-speed
      const mails = await consumer.poll();
      await Promise.all(mails.map((mail) => deliver(context, mail)));
      await consumer.commit(mails);
      // #end
    }
  },

  // The campaign stays below the provider's limit, and leaves the rest to the codes.
  async fix(context) {
    const { consumer, clock, parameters } = context;
    while (consumer.running) {
      // #excerpt capped
      const mails = await consumer.poll();
      for (const mail of mails) {
        if (mail.value === 'ad') await clock.sleep(1000 / parameters.cap);
        await deliver(context, mail);
      }
      await consumer.commit(mails);
      // #end
    }
  },

  // A code gets through if it outlives the campaign. Otherwise that is a matter of chance.
  expect: ({ campaign, cap, lifetime }) => {
    const isSafe = campaign <= 5 || lifetime > 200 * campaign + 5000;
    return {
      bug: isSafe ? 'pass' : campaign >= 30 && lifetime <= 2000 ? ['no-loss'] : 'either',
      fix: isSafe || cap < 5 ? 'pass' : 'either',
    };
  },
});

/** No login code arrives after its lifetime, and the provider's limit holds. */
function withinLimits({ effects, parameters }: LabOutcome): true | string {
  const late = effects.find((mail) => mail.value === 'code' && mail.appliedAtMs - mail.sentAtMs > parameters.lifetime);
  if (late !== undefined) return `${late.id} had expired when it was sent.`;
  const early = effects.find(({ appliedAtMs }, at) => appliedAtMs - effects[0]!.appliedAtMs < (at - 5) * 200);
  return early === undefined || `${early.id} exceeds the provider's limit.`;
}

/** In the practice task, the learner can edit `post` and `deliver`. */
export const practice = { checks: ['no-loss', 'no-duplicates', withinLimits] };
