/** The cluster overview: warnings first, then the brokers and their disks. */
import { useContext } from 'preact/hooks';
import type { Warning, WarningSubject } from '../../kit/monitor/warnings.ts';
import type { BrokerView } from '../views.ts';
import { countText, durationText, sizeText } from './numbers.ts';
import { Link, OverviewContext } from './parts.tsx';
import { type Column, Table } from './table.tsx';
import { useWords, type Words } from './words.ts';

export function OverviewPage() {
  const words = useWords();
  const overview = useContext(OverviewContext);
  if (overview === undefined || overview.at === 0)
    return <p class="lead">{overview && words.connecting(overview.servers)}</p>;
  const { topics, partitions, groups, producedPerSecond, warnings, problems } = overview;
  return (
    <>
      <p class="lead">
        {words.totals(countText(topics), countText(partitions), countText(groups))}
        {producedPerSecond !== null && ` · ${words.producedPerSecond(countText(producedPerSecond))}`}
      </p>
      {warnings.length === 0 && problems.length === 0 && <p class="good">{words.noWarnings}</p>}
      <ul class="warnings" aria-live="polite">
        {warnings.map((warning) => (
          <WarningItem key={warning.kind} warning={warning} hasStudy={overview.hasStudy} />
        ))}
      </ul>
      <h2>{words.brokers}</h2>
      <Table name="brokers" rows={overview.brokers} columns={brokerColumns(words)} keyOf={(row) => row.id} />
      <details class="evidence" hidden={problems.length === 0}>
        <summary>{words.failedRequests}</summary>
        <ul>
          {problems.map((problem) => (
            <li key={problem}>{problem}</li>
          ))}
        </ul>
      </details>
    </>
  );
}

function WarningItem({ warning, hasStudy }: { warning: Warning; hasStudy: boolean }) {
  const words = useWords();
  const { kind, count, isBad, question, subjects } = warning;
  const href = `/study?question=${words.language === 'zh' ? 'zh.' : ''}${question}`;
  return (
    <li class={isBad ? 'bad' : 'half'} data-kind={kind}>
      <strong>{words.warnings[kind](count)}</strong>
      {hasStudy && (
        <a class="why" href={href} target="_blank" rel="noreferrer">
          {words.why}
        </a>
      )}
      <ul>
        {subjects.map((subject) => (
          <li key={subject.name}>
            {subjectLink(subject)}
            <span class="detail">{subjectDetail(warning, subject, words)}</span>
          </li>
        ))}
        {count > subjects.length && <li>{words.andMore(count - subjects.length)}</li>}
      </ul>
    </li>
  );
}

function subjectLink({ name, view, id }: WarningSubject) {
  if (view === 'topic' || view === 'group') return <Link view={view} name={id} text={name} />;
  return view === 'transactions' ? <a href="#transactions">{name}</a> : <span>{name}</span>;
}

function subjectDetail(
  { kind }: Warning,
  { amount = 0, seconds = null, perSecond = null }: WarningSubject,
  words: Words,
): string {
  const records = countText(amount);
  const time = durationText(seconds, words);
  switch (kind) {
    case 'stuck':
    case 'hanging':
      return `${words.lag(records)} · ${words.idle(time)}`;
    case 'growing':
      return `${words.lag(records)} · ${words.growingBy(countText(perSecond))}`;
    case 'unread':
      return words.lag(records);
    case 'missed':
      return words.deleted(records);
    case 'disk-fills':
      return words.free(sizeText(amount)) + (seconds === null ? '' : ` · ${words.fullIn(time)}`);
    case 'broker-gone':
      return words.replicaCount(records);
    default:
      return '';
  }
}

function brokerColumns(words: Words): Column<BrokerView>[] {
  const titles = words.columns;
  const state = ({ state, isActiveController }: BrokerView): string =>
    words.brokerStates[state] + (isActiveController ? ` · ${words.activeController}` : '');
  const size = ({ dirs }: BrokerView) => (dirs.length === 0 ? null : dirs.reduce((sum, { bytes }) => sum + bytes, 0));
  const free = ({ dirs }: BrokerView): number | null => {
    const known = dirs.flatMap(({ usableBytes }) => usableBytes ?? []);
    return known.length === 0 ? null : Math.min(...known);
  };
  const paths = ({ dirs }: BrokerView) =>
    dirs.map(({ path, error }) => (error ? `${path}: ${error}` : path)).join(', ');
  return [
    { title: titles.broker, value: (row) => row.id },
    { title: titles.address, value: (row) => row.address, isWide: true },
    { title: titles.rack, value: (row) => row.rack, isWide: true },
    { title: titles.state, value: state, tone: (row) => (row.state === 'up' ? undefined : 'bad') },
    { title: titles.leaders, value: (row) => row.leads, format: countText },
    { title: titles.replicas, value: (row) => row.replicas, format: countText, isWide: true },
    { title: titles.outOfSync, value: (row) => row.behind, format: countText, isWide: true },
    { title: titles.size, value: size, format: sizeText },
    { title: titles.freeDisk, value: free, format: sizeText, isWide: true },
    { title: titles.logDir, value: paths, isWide: true },
  ];
}
