/** Measures how long login codes wait during one campaign, and how often one mail is sent under each fault. */
import type { Figure, Table } from '@mqlab/reports/run-data.ts';
import { QUICK_GROUPS } from '../../kit/application/group-settings.ts';
import { simulateRun } from '../../kit/application/in-simulator.ts';
import type { Fault } from '../../kit/faults/plan.ts';
import { measured } from '../../kit/figures.ts';
import type { LabFigures, SimulateContext } from '../../kit/lab.ts';
import type { MailPlan } from './plan.ts';
import { PROVIDER_PER_SECOND } from './provider-model.ts';
import { BULK_WORKER, DAY_MS, type Design, isCode, runMails } from './run.ts';
import { DESIGNS, SHORT_RETENTION_MS } from './scenarios.ts';
import { BULK_PER_SECOND } from './worker.ts';

const CAMPAIGN: MailPlan = { campaign: 100, codes: 10, faults: [] };
const ISOLATIONS = [
  ['one-topic', 'one topic', DESIGNS.oneTopic],
  ['two-topics', 'two topics', DESIGNS.twoTopics],
  ['capped', 'two topics, capped', DESIGNS.twoTopicsCapped],
] as const;

const DEDUPLICATIONS = [
  ['send, then record', DESIGNS.sendThenRecord],
  ['record, then send', DESIGNS.recordThenSend],
  ['idempotency key', DESIGNS.shortRetention],
] as const;
/** The poll is the worker's step 0. */
const [REQUEST, RESPONSE] = [{ step: 1 }, { step: 2 }];
const FAULTS: Readonly<Record<string, Fault>> = {
  'request lost': { kind: 'fail-work', at: REQUEST },
  'response lost': { kind: 'fail-work', at: RESPONSE },
  'crash before sending': { kind: 'crash-app', at: REQUEST },
  'crash after sending': { kind: 'crash-app', at: RESPONSE },
  'crash after sending, restart after the key has expired': {
    kind: 'crash-app',
    at: RESPONSE,
    durationMs: SHORT_RETENTION_MS,
  },
};

/** Each mail that the provider sent, with the time since it was queued. */
function sentMails(context: SimulateContext, plan: MailPlan, design: Design) {
  return simulateRun(context, { broker: QUICK_GROUPS }, async (run) => {
    // A code that expired would be missing from the waits.
    await runMails(plan, run, { ...design, codeLifetimeMs: DAY_MS });
    const { operations } = run.recorder;
    const queuedAt = (id: string): number =>
      operations.find(({ data }) => data.type === 'send' && data.value === id)!.time;
    return operations.flatMap(({ data, time }) =>
      data.type === 'effect' ? { id: data.value, waitMs: time - queuedAt(data.value) } : [],
    );
  });
}

export async function measureWaits(context: SimulateContext): Promise<Record<string, Figure>> {
  const figures: Record<string, Figure> = {};
  for (const [name, , design] of ISOLATIONS) {
    const mails = await sentMails(context, CAMPAIGN, design);
    const slowest = (ofCodes: boolean): Figure => {
      const waitsMs = mails.filter(({ id }) => isCode(id) === ofCodes).map(({ waitMs }) => waitMs);
      return measured(Number((Math.max(...waitsMs) / 1_000).toPrecision(2)), 's');
    };
    figures[`code.${name}`] = slowest(true);
    figures[`campaign.${name}`] = slowest(false);
  }
  return figures;
}

export async function countCopies(context: SimulateContext): Promise<Table> {
  const rows: string[][] = [];
  for (const [label, fault] of Object.entries(FAULTS)) {
    const plan = { campaign: 1, codes: 0, faults: [{ ...fault, app: BULK_WORKER }] };
    const row = [label];
    for (const [, design] of DEDUPLICATIONS) row.push(String((await sentMails(context, plan, design)).length));
    rows.push(row);
  }
  const columns = ['fault', ...DEDUPLICATIONS.map(([label]) => label)].map((name) => ({ name }));
  return { title: 'How many times the provider sends one mail', columns, rows };
}

export async function simulateMails(context: SimulateContext): Promise<LabFigures> {
  const waits: Table = {
    title: `${CAMPAIGN.codes} login codes during a campaign of ${CAMPAIGN.campaign} mails`,
    columns: [{ name: 'design' }, { name: 'slowest code', align: 'right' }, { name: 'whole campaign', align: 'right' }],
    rows: ISOLATIONS.map(([name, label]) => [label, { figure: `code.${name}` }, { figure: `campaign.${name}` }]),
    note: `One run in simulated time, without expiry. The provider allows ${PROVIDER_PER_SECOND} mails per second, and the cap is ${BULK_PER_SECOND}.`,
  };
  return { figures: await measureWaits(context), tables: { waits, copies: await countCopies(context) } };
}
