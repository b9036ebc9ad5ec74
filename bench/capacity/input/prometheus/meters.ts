/**
 * Finds Kafka's meters, whose names depend on the rules of the JMX exporter.
 *
 * A name does not tell a counter from a gauge. `…_bytesinpersec` is the meter's Count under Confluent's rules, and its
 * OneMinuteRate under others. The samples decide: a counter decreases only when its broker restarts.
 */
import { named, namedLike, type Reader } from '../../../common/prometheus/reader.ts';

export interface Meter {
  readonly name: string;
  readonly matchers: readonly string[];
  /** The samples are rates, not counts. */
  readonly isGauge: boolean;
}

export const TOPIC_METRICS = 'kafka_server_brokertopicmetrics';
export const REQUEST_METRICS = 'kafka_network_requestmetrics';
/** The series without a topic are the totals of a broker. */
export const PER_TOPIC = 'topic!=""';
export const ALL_TOPICS = 'topic=""';

const ATTRIBUTE = '(_count|_total|_count_total|_oneminuterate)?';
/** About half of a gauge's changes are decreases. */
const GAUGE_DECREASE_SHARE_MIN = 0.2;
/** Fewer decreases may be restarts of an almost idle broker. */
const GAUGE_DECREASES_MIN = 5;

/** Returns undefined if neither the samples nor the name tell. */
async function isGauge(reader: Reader, name: string, matchers: readonly string[]): Promise<boolean | undefined> {
  if (/oneminuterate/i.test(name)) return true;
  const range = `${reader.series(...matchers)}[${reader.period}]`;
  const changes = (await reader.number(`sum(changes(${range}))`)) ?? 0;
  if (changes === 0) return /_(count|total)/i.test(name) ? false : undefined;
  const decreases = (await reader.number(`sum(resets(${range}))`)) ?? 0;
  return decreases >= GAUGE_DECREASES_MIN && decreases > changes * GAUGE_DECREASE_SHARE_MIN;
}

/**
 * Prefers a counter to a gauge.
 *
 * @param meter The MBean's name without `PerSec`. It is either part of the metric's name, or its `name` label.
 * @param scope A matcher that the series must satisfy. It is not part of the result.
 * @param like A meter from the same rules. It gives the type if the samples never change.
 */
export async function findMeter(
  reader: Reader,
  type: string,
  meter: string,
  scope: string,
  like?: Meter,
): Promise<Meter | undefined> {
  const forms = [
    [namedLike(`${type}_(total_)?${meter}(_?per_?sec)?${ATTRIBUTE}(_alltopics)?`)],
    [namedLike(`${type}${ATTRIBUTE}`), `name=~"(?i)${meter}PerSec"`],
  ];
  let gauge: Meter | undefined;
  for (const form of forms) {
    const names = await reader.query(`count by (__name__) (${reader.last(...form, scope)})`);
    for (const name of names.map(({ labels }) => labels.__name__!).sort()) {
      const matchers = [named(name), ...form.slice(1)];
      const found = {
        name,
        matchers,
        isGauge: (await isGauge(reader, name, [...matchers, scope])) ?? like?.isGauge ?? true,
      };
      if (!found.isGauge) return found;
      gauge ??= found;
    }
  }
  return gauge;
}

/** The rate per second of each series over a window. Counter resets are left to Prometheus's `rate`. */
export function rateOf(reader: Reader, meter: Meter, scope: string, windowSeconds: number): string {
  return `${meter.isGauge ? 'avg_over_time' : 'rate'}(${reader.series(...meter.matchers, scope)}[${windowSeconds}s])`;
}
