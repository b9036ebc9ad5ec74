/** One group: its lag over time, its partitions and its members. */
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { useContext } from 'preact/hooks';
import type { GroupPartitionRow, GroupView } from '../views.ts';
import { ChangeButton } from './change-dialog.tsx';
import { countText, durationText, speedText } from './numbers.ts';
import {
  LagChart,
  lagColumn,
  lagText,
  linkColumn,
  OverviewContext,
  outlookText,
  type PageProps,
  TREND_TONES,
  trendColumn,
} from './parts.tsx';
import { type Column, Table } from './table.tsx';
import { useWords } from './words.ts';

export function GroupPage({ name, data: group }: PageProps<GroupView>) {
  const words = useWords();
  const overview = useContext(OverviewContext);
  const titles = words.columns;
  const rate = (perSecond: number): string => speedText(perSecond, words);
  const age = ({ ageSeconds, isOlder }: GroupPartitionRow): string =>
    isOlder ? words.olderThan(durationText(ageSeconds, words)) : durationText(ageSeconds, words);
  const committed = ({ commit, position }: GroupPartitionRow): string =>
    [position === null ? '' : countText(position), words.commits[commit]].join(' ').trim();
  const partitions: Column<GroupPartitionRow>[] = [
    linkColumn(words, 'topic', (row) => row.topic),
    { title: titles.partition, value: (row) => row.partition },
    lagColumn(words),
    trendColumn(words),
    { title: titles.timeLag, value: (row) => row.ageSeconds, render: age, isWide: true },
    { title: titles.consumeRate, value: (row) => row.consumed, format: rate, isWide: true },
    { title: titles.produceRate, value: (row) => row.produced, format: rate, isWide: true },
    { title: titles.committed, value: (row) => row.position, render: committed, isWide: true },
    { title: titles.end, value: (row) => row.end, format: countText, isWide: true },
    { title: titles.member, value: (row) => row.owner, render: (row) => row.owner ?? words.unassigned, isWide: true },
  ];
  const members: Column<GroupView['memberRows'][number]>[] = [
    { title: titles.client, value: (row) => row.clientId },
    { title: titles.host, value: (row) => row.host },
    { title: titles.partitions, value: (row) => row.partitions.join(' ') },
    { title: titles.member, value: (row) => row.instanceId ?? row.memberId, isWide: true },
  ];
  const missed = group?.rows.reduce((sum, row) => sum + row.missed, 0) ?? 0;
  return (
    <>
      <h1>{name}</h1>
      <p class="note">{[group?.type, group?.state, group?.assignor].filter(Boolean).join(' · ')}</p>
      {group && (
        <p class="figure">
          <strong>
            {group.lag === null ? words.labeled(titles.lag, lagText(group, words)) : words.lag(lagText(group, words))}
          </strong>{' '}
          {group.trend !== 'unknown' && <span class={TREND_TONES[group.trend]}>{outlookText(group, words)}</span>}
        </p>
      )}
      {group?.staleSeconds !== undefined && <p class="bad">{words.stale(durationText(group.staleSeconds, words))}</p>}
      {group?.isUpperBound && <p class="note">{words.upperBound}</p>}
      {missed > 0 && <p class="bad">{words.missed(countText(missed))}</p>}
      {overview && group && (group.lag ?? 0) > 0 && group.type.toLowerCase() !== 'share' && (
        <p class="note">
          {words.backlogCommand}{' '}
          <code class="command">{`mqlab backlog --bootstrap-server ${shellWord(overview.servers)} --group ${shellWord(name)}`}</code>
        </p>
      )}
      <div>
        <ChangeButton kind="reset-offsets" subject={name} />
        <ChangeButton kind="delete-group" subject={name} />
      </div>
      <h2>{words.lagOverTime}</h2>
      <LagChart points={group?.past ?? []} title={words.lagOverTime} />
      <h2>{titles.partitions}</h2>
      <Table
        name={`group ${name}`}
        rows={group?.rows}
        columns={partitions}
        keyOf={(row) => `${row.topic}-${row.partition}`}
      />
      <h2>{titles.members}</h2>
      <Table name={`members of ${name}`} rows={group?.memberRows} columns={members} keyOf={(row) => row.memberId} />
    </>
  );
}
