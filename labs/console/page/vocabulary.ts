/** What the page has words for; `words.en.ts` and `words.zh.ts` say them. */
import type { ChangeInput } from '../changes/plans.ts';
import type { Trend } from '../watch/pace.ts';
import type { PartitionState, WarningKind } from '../watch/warnings.ts';

export type Language = 'en' | 'zh';

export interface Words {
  readonly language: Language;
  readonly otherLanguage: string;
  readonly theme: string;
  readonly views: Readonly<Record<'overview' | 'topics' | 'groups' | 'messages' | 'transactions', string>>;
  readonly connecting: (servers: string) => string;
  readonly stale: (seconds: string) => string;
  readonly unreachable: string;
  readonly allWell: string;
  readonly why: string;
  readonly problems: string;
  readonly facts: (topics: string, partitions: string, groups: string) => string;
  readonly writtenPerSecond: (count: string) => string;
  readonly warnings: Readonly<Record<WarningKind, (count: number) => string>>;
  /** Behind the name of what a warning is about. */
  readonly waits: (records: string) => string;
  readonly idle: (time: string) => string;
  readonly grows: (perSecond: string) => string;
  readonly left: (size: string) => string;
  readonly fullIn: (time: string) => string;
  readonly deleted: (records: string) => string;
  readonly ofReplicas: (count: string) => string;
  readonly more: (count: number) => string;
  readonly trends: Readonly<Record<Trend, string>>;
  readonly emptyIn: (time: string) => string;
  readonly states: Readonly<Record<PartitionState, string>>;
  readonly brokerStates: Readonly<Record<'up' | 'fenced' | 'gone', string>>;
  readonly units: Readonly<Record<'seconds' | 'minutes' | 'hours' | 'days', string>>;
  readonly perSecond: string;
  readonly find: string;
  readonly rows: (shown: string, all: string) => string;
  readonly nothing: string;
  readonly columns: Readonly<Record<Column, string>>;
  readonly activeController: string;
  readonly olderThan: (time: string) => string;
  readonly noCommit: string;
  readonly nobody: string;
  readonly lagOverTime: string;
  readonly partitionsTitle: string;
  readonly membersTitle: string;
  readonly brokersTitle: string;
  readonly settingsTitle: string;
  readonly newestTitle: string;
  readonly ownSetting: string;
  readonly brokerSetting: string;
  readonly onlyDefaults: string;
  readonly missed: (records: string) => string;
  readonly search: Readonly<
    Record<
      | 'topic'
      | 'partition'
      | 'all'
      | 'from'
      | 'newest'
      | 'oldest'
      | 'offset'
      | 'time'
      | 'key'
      | 'text'
      | 'committed'
      | 'go'
      | 'more',
      string
    >
  >;
  readonly found: (shown: string, lookedThrough: string) => string;
  readonly stopped: string;
  readonly skipped: (partitions: string, reason: string) => string;
  readonly wasAll: string;
  readonly noRecords: string;
  readonly cut: (bytes: string) => string;
  readonly whole: string;
  readonly save: string;
  readonly none: string;
  readonly transactions: (count: number) => string;
  readonly noTransactions: string;
  readonly unknownToCoordinator: string;
  readonly changes: Readonly<Record<ChangeInput['kind'], string>>;
  readonly plan: string;
  readonly confirm: string;
  readonly cancel: string;
  readonly close: string;
  readonly typeName: (name: string) => string;
  readonly done: string;
  readonly resetTo: string;
  readonly settingsHint: string;
  readonly before: string;
  readonly after: string;
}

export type Column =
  | 'broker'
  | 'address'
  | 'rack'
  | 'state'
  | 'leads'
  | 'replicas'
  | 'behind'
  | 'dir'
  | 'disk'
  | 'topic'
  | 'partitions'
  | 'size'
  | 'records'
  | 'speed'
  | 'lag'
  | 'groups'
  | 'group'
  | 'kind'
  | 'members'
  | 'trend'
  | 'outlook'
  | 'read'
  | 'partition'
  | 'leader'
  | 'inSync'
  | 'start'
  | 'end'
  | 'committed'
  | 'age'
  | 'owner'
  | 'client'
  | 'host'
  | 'written'
  | 'setting'
  | 'value'
  | 'source'
  | 'since'
  | 'waiting'
  | 'producer'
  | 'transaction'
  | 'offset'
  | 'time'
  | 'key';
