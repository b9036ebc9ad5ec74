/** Settings that express the same value in different units, in order of precedence. */
const GROUPS: readonly (readonly string[])[] = [
  ['log.roll.ms', 'log.roll.hours'],
  ['log.roll.jitter.ms', 'log.roll.jitter.hours'],
  ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'],
];
/** The second is the fallback of the first, but not the other way round. */
const FLUSH = ['log.flush.interval.ms', 'log.flush.scheduler.interval.ms'] as const;
const OF_LISTENER = /^listener\.name\.[^.]+\.(.+)$/;

/** All names that can set the value of `name`, including itself. */
export function synonymsOf(name: string): readonly string[] {
  if (name === FLUSH[0]) return FLUSH;
  return GROUPS.find((group) => group.includes(name)) ?? [name];
}

/** Like `synonymsOf`, but for DescribeConfigs, where a per-listener setting precedes the broker-wide one. */
export function describedSynonymsOf(name: string): readonly string[] {
  const base = OF_LISTENER.exec(name)?.[1];
  return base === undefined ? synonymsOf(name) : [name, base];
}
