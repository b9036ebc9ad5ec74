// Runs flows on two brokers in lockstep, and reports each pair of responses.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Json, Outcome, WireProbe } from '../foreign/wire-probe.ts';
import type { Clusters } from './clusters.ts';
import { type Flow, PASSING_ERRORS, type RawStep, type Step, type Vars } from './flow.ts';

const passingMsMax = 20_000;
/** Kafka never responds to some requests, which known.ts lists. */
const responseMsMax = 10_000;

export interface Pair {
  readonly flow: string;
  readonly api: string;
  readonly version: number;
  readonly what: string;
  /** False for steps that only prepare. */
  readonly isCompared: boolean;
  readonly ours: Outcome;
  readonly kafka: Outcome;
}

interface Side {
  readonly addresses: readonly string[];
  readonly vars: Vars;
}

export async function play(
  probe: WireProbe,
  flow: Flow,
  version: number,
  clusters: Clusters,
  onPair: (pair: Pair) => void,
): Promise<void> {
  const stem = `${flow.name.replaceAll(/[^a-z0-9]+/gi, '-')}-v${version}`;
  const sides: readonly Side[] = [clusters.ours, clusters.kafka].map((of) => ({ addresses: of, vars: {} }));
  for (const steps of flow.steps(version, (name) => `${stem}-${name}`)) {
    if ('action' in steps) {
      await clusters.act!(steps.node, steps.action);
      continue;
    }
    const list: readonly (Step | RawStep)[] = Array.isArray(steps) ? steps : [steps as Step | RawStep];
    const outcomes = await Promise.all(
      sides.map((side) => Promise.all(list.map((step) => sendStep(probe, side, step, flow.name, version)))),
    );
    for (const [i, step] of list.entries()) {
      const [ours, kafka] = [outcomes[0]![i]!, outcomes[1]![i]!];
      const isCompared = !('isSetup' in step && step.isSetup && ours.kind === 'answer' && kafka.kind === 'answer');
      const of = 'frame' in step ? { api: 'frame', version: 0 } : { api: step.api.name, version: step.version };
      onPair({ flow: `${flow.name} v${version}`, ...of, what: step.what ?? '', isCompared, ours, kafka });
    }
  }
}

async function sendStep(
  probe: WireProbe,
  side: Side,
  step: Step | RawStep,
  flow: string,
  version: number,
): Promise<Outcome> {
  const broker = 'frame' in step ? 1 : (step.broker ?? 1);
  const isUser = !('frame' in step) && step.user !== undefined;
  const connection = isUser ? userConnection(step.user!) : `${flow} v${version} ${step.connection ?? ''}`;
  const call = { address: side.addresses[broker - 1]!, connection };
  if ('frame' in step) return probe.frame(step.frame, call);
  const { api, until, save, retried = PASSING_ERRORS } = step;
  for (const deadline = Date.now() + passingMsMax; ; await sleep(20)) {
    let outcome: Outcome;
    try {
      const body = typeof step.body === 'function' ? step.body(side.vars) : step.body;
      outcome = await probe.request(api, step.version, body, {
        ...call,
        clientId: step.clientId,
        quietMs: step.quietMs,
        timeoutMs: responseMsMax,
      });
      if (outcome.kind !== 'answer') return outcome;
      const isPassing = codesIn(outcome.answer).some((code) => retried.includes(code));
      if ((isPassing || until?.(outcome.answer, side.vars) === false) && Date.now() < deadline) continue;
      save?.(outcome.answer, side.vars);
    } catch (error) {
      return { kind: 'failed', message: `the script: ${String(error)}` };
    }
    return outcome;
  }
}

/** Authenticated connections, shared by all flows. */
export const userConnection = (user: string): string => `user ${user}`;

/** Every error code in a response. */
function codesIn(response: Json): number[] {
  if (response === null || typeof response !== 'object') return [];
  if (Array.isArray(response)) return response.flatMap(codesIn);
  return Object.entries(response as Record<string, Json>).flatMap(([name, value]) =>
    /errorCode$/i.test(name) ? [value as number] : codesIn(value),
  );
}
