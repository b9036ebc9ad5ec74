/**
 * Builds the scripts of a design.
 *
 * Invariants that make a service without `bug` correct: its work is idempotent. A message is committed only when it and
 * all before it have been handled, dead-lettered or stored for a retry. An error that the design does not handle ends
 * the process.
 */
import type { ServiceCheck } from '../../../service/options.ts';
import type { Script, Service } from '../script.ts';
import { relay, sweep } from './background.ts';
import type { Variant } from './bugs.ts';
import { startJob } from './business.ts';
import { type Design, hasOutbox, NAMES, writesRows } from './designs.ts';
import { groupLoop, poolLoop } from './loops.ts';
import { isBad, logOf, type Message, queueOf, type Source } from './sources.ts';
import { guardOf, type Stalls } from './stuck.ts';
import type { Instance } from './work.ts';

export function optionsOf({ broker, stages, heartbeat, isOrdered }: Design): ServiceCheck {
  const hasDatabase =
    ['query', 'row', 'sample'].includes(heartbeat) ||
    stages.some((stage) => writesRows(stage) || stage.rule !== undefined || stage.onError === 'retry-table');
  return {
    ...(broker === 'queue' && { broker: 'rabbitmq', ...(stages.length > 1 && { queue: NAMES.billing.input }) }),
    ...(!hasDatabase && { dependencies: {} }),
    ...(isOrdered && { ordered: true }),
  };
}

export function scriptsOf(design: Design<Variant>, stalls: Stalls): Script | Record<string, Script> {
  const scripts = design.stages.map((stage): [string, Script] => [
    stage.name,
    (service) => run(service, design, stage, stalls),
  ]);
  return scripts.length === 1 ? scripts[0]![1] : Object.fromEntries(scripts);
}

async function run(service: Service, design: Design, stage: Variant, stalls: Stalls): Promise<void> {
  const { bug, timerMs } = stage;
  if (design.heartbeat !== 'none' && stage === design.stages[0]) {
    const beat = heartbeatOf(service, design);
    void service.every(design.heartbeatMs, () => beat().catch(() => {}));
  }
  const onRevoked = async (): Promise<void> => {
    const unprocessed = await loop.release();
    if (bug === 'commit-on-revocation') await source.commit(unprocessed);
  };
  const source: Source<Message> =
    design.broker === 'log' ? logOf(service, stage, onRevoked) : await queueOf(service, stage);
  const guard = guardOf(service, bug, stalls);
  const instance: Instance = { service, stage, source, guard, names: NAMES[stage.name], current: [] };
  const loop = (stage.loop === 'pool' ? poolLoop : groupLoop)(instance);
  let [isStopping, commitAtMs] = [false, 0];
  if (stage.isGraceful) service.onSignal(['SIGTERM', 'SIGINT'], () => (isStopping = true));
  if (hasOutbox(stage)) void service.every(timerMs, () => relay(instance));
  if (stage.onError === 'retry-table') void service.every(stage.sweepMs, () => sweep(instance));
  if (stage.rule) startJob(service, stage.rule, instance.names.rows);
  while (!isStopping) {
    const messages = await source.poll();
    if (bug === 'commit-before-work') await source.commit(messages);
    if (bug === 'bad-record-commits-past-failure') await source.commit(messages.filter(isBad));
    await loop.accept(messages);
    if (stage.commit === 'timer' && service.now() < commitAtMs) continue;
    commitAtMs = service.now() + timerMs;
    await loop.commit();
  }
  await loop.commit();
  const unprocessed = await loop.release();
  if (bug === 'commit-on-shutdown') await source.commit(unprocessed);
  await source.close();
}

function heartbeatOf(service: Service, { heartbeat, broker }: Design): () => Promise<unknown> {
  const status = () => ({ id: 'billing', seen_at: new Date(service.now()).toISOString() });
  switch (heartbeat) {
    case 'query':
      return () => service.db.select('flags');
    case 'row':
      return () => service.db.upsert('workers', status());
    case 'sample':
      return () => service.db.insert('samples', { load: Math.round(100 * service.random()) });
    case 'call':
      return () => service.http.post('/status', status(), { timeoutMs: 5000 });
    case 'publish': {
      if (broker === 'queue') {
        const channel = service.channel();
        return async () => channel.publish('status', JSON.stringify(status()));
      }
      const producer = service.producer();
      return () => producer.send('status', JSON.stringify(status()));
    }
    default:
      return async () => service.log('alive');
  }
}
