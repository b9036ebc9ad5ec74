/** Small components and table columns that several views share. */
import { createContext } from 'preact';
import type { Trend } from '../../kit/monitor/pace.ts';
import type { PartitionState } from '../../kit/monitor/warnings.ts';
import type { GroupRow, LagView, OverviewView } from '../views.ts';
import { countText, durationText, speedText } from './numbers.ts';
import type { Column } from './table.tsx';
import type { Words } from './words.ts';

/** `name` is the topic or group in the URL. `data` is undefined until the first response arrives. */
export type PageProps<Data> = { name: string; data?: Data };

export const OverviewContext = createContext<OverviewView | undefined>(undefined);

type View = 'topic' | 'group' | 'messages';

export const addressOf = (view: View, name: string): string => `#${view}=${encodeURIComponent(name)}`;

export function Link({ view, name, text = name }: { view: View; name: string; text?: string }) {
  return (
    <a href={addressOf(view, name)} title={name}>
      {text}
    </a>
  );
}

export const TREND_TONES: Readonly<Record<Trend, string>> = {
  none: 'good',
  steady: 'good',
  draining: 'half',
  growing: 'bad',
  stuck: 'bad',
  unread: 'open',
  early: 'open',
  unknown: 'half',
};
const STATE_TONES = { good: 'good', unknown: 'half', behind: 'half', 'under-min-isr': 'bad', 'no-leader': 'bad' };

interface Outlook {
  readonly trend: Trend;
  readonly drainSeconds?: number | null;
  readonly growth?: number | null;
  readonly idleSeconds?: number;
}

/** Describes the trend of the lag in a few words. */
export function outlookText({ trend, drainSeconds, growth, idleSeconds }: Outlook, words: Words): string {
  const label = words.trends[trend];
  if (trend === 'draining' && drainSeconds != null)
    return words.labeled(label, words.drainedIn(durationText(drainSeconds, words)));
  if (trend === 'growing' && growth) return words.labeled(label, `+${speedText(growth, words)}`);
  if (trend === 'stuck' && idleSeconds) return words.labeled(label, words.idle(durationText(idleSeconds, words)));
  return label;
}

export function linkColumn<Row>(words: Words, view: 'topic' | 'group', name: (row: Row) => string): Column<Row> {
  return { title: words.columns[view], value: name, render: (row) => <Link view={view} name={name(row)} /> };
}

/** An unknown lag comes with what is known about it. */
export function lagText(row: LagView & Partial<Pick<GroupRow, 'knownLag' | 'lastLag'>>, words: Words): string {
  const { lag, isUpperBound, knownLag, lastLag } = row;
  if (lag !== null) return isUpperBound ? words.atMost(countText(lag)) : countText(lag);
  if (knownLag) return words.atLeast(countText(knownLag));
  if (lastLag === undefined) return words.trends.unknown;
  return words.lastKnown(countText(lastLag.lag), durationText(lastLag.ageSeconds, words));
}

export function lagColumn(words: Words): Column<LagView> {
  return { title: words.columns.lag, value: (row) => row.lag, render: (row) => lagText(row, words) };
}

export function trendColumn(words: Words): Column<Outlook> {
  return {
    title: words.columns.trend,
    value: (row) => outlookText(row, words),
    tone: ({ trend }) => TREND_TONES[trend],
  };
}

export function stateColumn(words: Words): Column<{ readonly state: PartitionState }> {
  return {
    title: words.columns.state,
    value: ({ state }) => words.states[state],
    tone: ({ state }) => STATE_TONES[state],
  };
}

export function Sparkline({ values }: { values: readonly number[] }) {
  const max = Math.max(1, ...values);
  const step = 100 / Math.max(1, values.length - 1);
  const points = values.map((value, index) => `${(index * step).toFixed(1)},${(23 - (value / max) * 21).toFixed(1)}`);
  return (
    <svg class="spark" viewBox="0 0 100 24" preserveAspectRatio="none" aria-hidden="true">
      <polyline points={points.join(' ')} />
    </svg>
  );
}

const WIDTH = 720;
const HEIGHT = 170;
const BOTTOM = 148;
const TOP = 18;

/** An area chart of `[time in ms, lag]` points. */
export function LagChart({ points, title }: { points: readonly (readonly [number, number])[]; title: string }) {
  const [start = 0, end = 0] = [points[0]?.[0], points.at(-1)?.[0]];
  const max = Math.max(1, ...points.map(([, value]) => value));
  const line = points
    .map(([time, value]) =>
      [((time - start) / (end - start)) * WIDTH, BOTTOM - (value / max) * (BOTTOM - TOP)]
        .map((n) => n.toFixed(1))
        .join(),
    )
    .join(' L');
  const clock = (time: number): string => new Date(time).toTimeString().slice(0, end - start > 3_600_000 ? 5 : 8);
  return (
    <svg class="curve" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} role="img" aria-label={title}>
      {points.length > 1 && (
        <>
          <path class="area" d={`M0,${BOTTOM} L${line} L${WIDTH},${BOTTOM} Z`} />
          <path class="line" d={`M${line}`} />
          <line x1={0} x2={WIDTH} y1={BOTTOM} y2={BOTTOM} />
          <text x={2} y={13}>
            {countText(max)}
          </text>
          <text x={0} y={HEIGHT - 4}>
            {clock(start)}
          </text>
          <text x={WIDTH} y={HEIGHT - 4} text-anchor="end">
            {clock(end)}
          </text>
        </>
      )}
    </svg>
  );
}
