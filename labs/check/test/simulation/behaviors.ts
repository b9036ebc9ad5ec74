/** A consumer with one behavior per name. It posts its effects to `{http}`, or appends them to a file in memory. */
import type { ServiceCheck } from '../../service/options.ts';
import type { ServiceResult } from '../../service/result.ts';
import type { Service } from './script.ts';
import { simulate } from './simulate.ts';

/** They outlive an instance, and no proxy sees them. */
type Files = Record<'effects' | 'marks' | 'inbox', string[]>;

export function checkBehaviors(behaviors: string, more: ServiceCheck = {}): Promise<ServiceResult> {
  const names = behaviors.split(' ');
  const files: Files = { effects: [], marks: [], inbox: [] };
  const effects = names.includes('http') ? { effectsHttp: true } : { effects: () => files.effects };
  const options = { dependencies: {}, message: '{"id":"{id}"}', stuckTimeout: 8, outage: 2, ...effects, ...more };
  return simulate((service) => consume(service, (name) => names.includes(name), files), options);
}

async function consume(service: Service, has: (name: string) => boolean, files: Files): Promise<void> {
  const consumer = service.consumer({
    heartbeatMs: 300,
    offsetReset: has('latest') ? 'latest' : 'earliest',
    ...(has('auto-commit') && { autoCommitMs: 1500 }),
  });
  const producer = service.producer();
  /** What runs after the next commit. */
  const committed: (() => unknown)[] = [];
  let [handled, isStopping, isBroken] = [0, false, false];
  if (has('graceful')) service.onSignal(['SIGTERM'], () => (isStopping = true));

  const post = async (id: string): Promise<void> => {
    const status = await service.http.post('/charges', id, has('idempotent') ? { idempotencyKey: id } : {});
    if (status >= (has('skip-4xx') ? 500 : 300)) throw new Error(`HTTP ${status}`);
  };
  const retried = async (id: string, attempt = 1): Promise<void> =>
    post(id).catch(() => {
      if (has('three-attempts') && attempt === 3) return service.log(`giving up on ${id} <b>password=hunter22</b>`);
      return service.sleep(100).then(() => retried(id, attempt + 1));
    });
  const handle = async (id: string): Promise<unknown> => {
    if (has('dead-letter-rest')) {
      if (!isBroken) await post(id).catch(() => (isBroken = true));
      return isBroken && producer.send('orders.DLT', id);
    }
    if (has('drop-third') && ++handled % 3 === 0) return;
    if (has('retry-in-background')) return post(id).catch(() => committed.push(() => retried(id)));
    if (has('retry')) return retried(id);
    if (has('dead-letter')) return post(id).catch(() => producer.send(service.env.DLQ!, id));
    if (has('dead-letter-on-stop') && isStopping) return producer.send('orders.DLT', id);
    if (has('slow')) await service.sleep(150);
    if (has('inbox')) return files.inbox.push(id);
    if (has('mark-first')) {
      if (files.marks.includes(id)) return;
      files.marks.push(id);
      await service.sleep(80);
    }
    if (!has('http') && !has('effects-at-end')) return files.effects.push(id);
    return has('swallow') ? post(id).catch(() => {}) : post(id);
  };

  // A slow worker drains the inbox. After a restart, it begins only after a long delay.
  const drain = (): unknown => files.effects.push(...new Set(files.inbox).difference(new Set(files.effects)));
  if (has('inbox')) void service.sleep(files.inbox.length > 0 ? 3000 : 0).then(() => service.every(50, drain));

  for (let queue: Promise<unknown> = Promise.resolve(); !isStopping; isBroken = false) {
    const [records, polledAtMs] = [await consumer.poll(100), service.now()];
    const valid = records.filter(({ value }) => !has('skip-poison') || value?.startsWith('{'));
    const ids: string[] = valid.map(({ value }) => JSON.parse(value!).id);
    if (has('commit-first')) await consumer.commit(records);
    if (has('concurrent')) await Promise.all(ids.map((id, at) => service.sleep(15 * at).then(() => handle(id))));
    else if (has('hand-off')) for (const id of ids) queue = queue.then(() => handle(id));
    else if (has('wait-briefly')) for (const id of ids) await Promise.race([handle(id), service.sleep(2000)]);
    else for (const id of ids) if (!has('batch-budget') || service.now() < polledAtMs + 3000) await handle(id);
    if (has('effects-at-end')) files.effects.push(...ids);
    if (!has('auto-commit') && !has('no-commit')) await consumer.commit(records);
    for (const work of committed.splice(0)) work();
  }
}
