// Orders must be deleted after retention.ms. A later reader still finds them, because Kafka deletes only whole segments.
import { defineLab, type LabOutcome } from 'mqlab';

const CHECK_MS = 100;

/** An order may outlive the retention by one segment and one retention check. */
const isGoneInTime = (outcome: LabOutcome): true | string =>
  isGoneAfter(outcome, outcome.parameters['retention.ms'] + outcome.parameters['segment.ms'] + 2 * CHECK_MS);

function isGoneAfter({ records, applied, store }: LabOutcome, limitMs: number): true | string {
  const old = applied.find(({ sentAtMs }) => store.readAtMs - sentAtMs > limitMs);
  if (old === undefined) return true;
  return `${old.id} is still in the log after ${Math.round(store.readAtMs - old.sentAtMs)} ms, with ${records.at(-1)!.id}.`;
}

function isKeptLongEnough({ records, applied, store, parameters }: LabOutcome): true | string {
  const young = records.filter(({ sentAtMs }) => store.readAtMs - sentAtMs < parameters['retention.ms']);
  const gone = young.find(({ id }) => !applied.some((each) => each.id === id));
  return gone === undefined || `${gone.id} was deleted before retention.ms had passed.`;
}

export default defineLab({
  title: 'A record that outlives retention.ms',
  parameters: {
    'retention.ms': { about: 'How long to keep an order.', unit: 'ms', min: 1000, max: 60_000, default: 2000 },
    'segment.ms': { about: 'The segment of the fix.', unit: 'ms', min: 1, max: 604_800_000, default: 500 },
    interval: { about: 'The time between two orders.', unit: 'ms', min: 100, max: 10_000, default: 700 },
    orders: { about: 'The orders before the audit.', min: 1, max: 50, default: 6 },
  },
  records: ({ orders, interval }) =>
    Array.from({ length: orders }, (_, at) => ({ key: `order-${at + 1}`, delayMs: interval })),
  settings: (parameters) => ({
    'retention.ms': parameters['retention.ms'],
    'log.retention.check.interval.ms': CHECK_MS,
  }),
  checks: [isGoneInTime, isKeptLongEnough],

  // An audit reads the topic from its beginning, after the last order.
  async consumer({ consumer, store, clock, parameters }) {
    await clock.sleep(parameters.orders * parameters.interval);
    while (consumer.running) {
      const records = await consumer.poll();
      if (records.length > 0) await store.set('readAtMs', clock.now(), { ifAbsent: true });
      await Promise.all(records.map((record) => store.apply(record)));
      await consumer.commit(records);
    }
  },

  // Kafka's default: a segment stays open for seven days, or until it has 1 GiB.
  bug: { settings: { 'segment.ms': 604_800_000 } },
  fix: { settings: (parameters) => ({ 'segment.ms': parameters['segment.ms'] }) },

  // A pause in the orders lets even the open segment expire.
  expect: ({ orders, interval, 'retention.ms': keepMs, 'segment.ms': segmentMs }) => ({
    bug: interval + 600 < keepMs && (orders - 1) * interval > keepMs + segmentMs ? 'fail' : 'either',
  }),
});

/** The practice task leaves the size of a segment to the learner. */
export const practice = { checks: [(outcome: LabOutcome) => isGoneAfter(outcome, 2700), isKeptLongEnough] };

/** The audit takes place. */
export const practiceGoal = ({ records, store }: LabOutcome): true | string =>
  store.readAtMs >= records.at(-1)!.sentAtMs - 700 || 'The audit has not read the topic after the last order.';
