/** Kafka's metrics in the diagram. A value that an operator would alert on is highlighted. */
import { flag } from '@mqlab/reports/cluster-view/cluster.tsx';
import type { Metrics } from '../snapshot.ts';
import { useDiagramWords } from './diagram-words.ts';

type Metric = [name: keyof Metrics, value: number | null];

const isAlert = ([name, value]: Metric): boolean => (name === 'ActiveControllerCount' ? value !== 1 : (value ?? 0) > 0);

export function MetricList({ metrics }: { metrics: Metrics }) {
  const words = useDiagramWords();
  return (
    <dl class="metrics" aria-label={words.metrics}>
      {(Object.entries(metrics) as Metric[]).map(([name, value]) => (
        <div key={name} data-metric={name} data-alert={flag(isAlert([name, value]))} title={words.metricHelp[name]}>
          <dt>{name}</dt>
          <dd>{value ?? '–'}</dd>
        </div>
      ))}
    </dl>
  );
}

/** In the stacked layout, the list is far from the brokers. This line repeats the first alerts next to them. */
export function MetricAlerts({ metrics }: { metrics: Metrics }) {
  const alerts = (Object.entries(metrics) as Metric[]).filter(isAlert).slice(0, 2);
  return (
    <p class="alerts" aria-hidden="true">
      {alerts.map(([name, value]) => (
        <span key={name} data-alert>
          {name} {value}
        </span>
      ))}
    </p>
  );
}
