/** The `--json` output. Its fields are public. A time or a count without an end is null. */

import { largest } from '@mqlab/core/support/lists.ts';
import { isRabbitMq, memberOf } from '../forecast.ts';
import type { History } from '../history/findings.ts';
import { type Remedy, threadsToKeepUp } from '../model/advice.ts';
import { nameOf } from '../model/backlog.ts';
import { lagOf, secondsOf } from '../model/consumer.ts';
import { keylessLagShare, usesTemporaryTopic } from '../model/remedies.ts';
import type { Loss } from '../model/retention.ts';
import { omissionsOf } from '../omissions.ts';
import type { Rehearsal } from '../rehearsal/result.ts';
import { procedureOf } from '../remedy/procedure.ts';
import { noteText } from './facts.ts';
import { headline } from './headline.ts';
import { lacksMembers, ratesOf } from './history.ts';
import { planSteps, remedySteps, type View } from './steps.ts';
import type { Words } from './words.en.ts';

const finite = (value: number): number | null => (Number.isFinite(value) ? Math.round(value * 1000) / 1000 : null);

function lossJson(loss: Loss | null): object | null {
  return (
    loss && {
      seconds: finite(loss.seconds),
      records: finite(Math.round(loss.records)),
      recordsIfLatest: Math.round(loss.recordsIfLatest),
      cause: loss.cause,
      partition: nameOf(loss.partition),
    }
  );
}

function rehearsalJson({ run, points: _, measuredSeconds, kills, ...counts }: Rehearsal): object {
  return {
    remedy: run.remedy,
    predictedSeconds: finite(run.predictedSeconds),
    measuredSeconds: measuredSeconds && finite(measuredSeconds),
    ...counts,
    callsPerSecond: finite(counts.callsPerSecond),
    killed: kills.map(({ role }) => role),
    lag: run.records,
    consumers: run.consumers,
    handlerMs: finite(largest(run.handlerMs, (ms) => ms)),
  };
}

function historyJson({ seconds, arrivals, error, saved }: History, words: Words): object {
  return {
    seconds: finite(seconds),
    readings: saved?.lags.length ?? null,
    backtestErrorPerSecond: error && finite(error),
    traffic: [...arrivals].map(([topic, { pattern, cycle }]) => ({
      topic,
      pattern,
      periodSeconds: cycle ? finite(cycle.seconds) : null,
    })),
    remarks: saved?.remarks.map((each) => each[words.language]) ?? [],
  };
}

function remedyJson(view: View, remedy: Remedy): object {
  const { name, size, seconds, callsPerSecond, limit, meetsDeadline, loss, readers, diskBytes } = remedy;
  return {
    name,
    size,
    drainSeconds: finite(seconds),
    meetsDeadline,
    callsPerSecond: finite(callsPerSecond),
    limit,
    loss: lossJson(loss),
    ...(usesTemporaryTopic(name) && { dispatchers: readers.length, diskBytes: diskBytes && Math.round(diskBytes) }),
    ...procedureOf(view.forecast, remedy),
    steps: remedySteps(view, remedy),
  };
}

export function answerJson(view: View, rehearsal: Rehearsal | null): object {
  const { forecast, words } = view;
  const { status, backlog, sampled, current, slowest, advice, hotKey, history, repair } = forecast;
  const { produced, consumed } = ratesOf(forecast);
  return {
    status,
    headline: headline(forecast, words),
    drainSeconds: status === 'unknown' || status === 'delayed' ? null : finite(current.seconds),
    drainSecondsRange: forecast.range?.map(finite) ?? null,
    leftOut: omissionsOf(forecast).map((note) => ({
      kind: note.kind,
      names: note.names ?? [],
      text: noteText(note, words),
    })),
    leftOutLag: history?.saved ? Math.round(history.saved.leftOut.lag) : null,
    partialDrainSeconds: forecast.withheld === 'draining' ? finite(current.seconds) : null,
    delaySeconds: status === 'delayed' ? finite(Math.max(...history!.delays.values())) : null,
    lag: history?.saved ? sampled!.offsetLag : Math.round(lagOf(backlog.partitions)),
    producedPerSecond: produced && finite(produced),
    consumedPerSecond: consumed && finite(consumed),
    partitions: history?.saved?.hasPartitions === false ? null : backlog.partitions.length,
    consumers:
      isRabbitMq(forecast) || lacksMembers(forecast) || (history?.saved?.hasMembers === false && advice === null)
        ? null
        : backlog.consumers,
    consumersToKeepUp: forecast.consumersNeeded,
    threadsToKeepUp: advice && threadsToKeepUp(backlog),
    slowest: slowest && {
      member: memberOf(slowest),
      partitions: slowest.map(({ partition }) => nameOf(partition!)),
      lag: Math.round(lagOf(slowest)),
      drainSeconds: finite(secondsOf(slowest)),
    },
    slowMembers: (repair?.members ?? []).map(({ member, rate, peerRate }) => ({
      member,
      consumedPerSecond: finite(rate),
      othersPerSecond: finite(peerRate),
    })),
    stalls: sampled?.stalls.map((each) => ({ ...each, seconds: finite(each.seconds) })) ?? [],
    hottestKey: hotKey && {
      key: hotKey.label,
      partition: nameOf(hotKey.partition),
      share: finite(hotKey.share),
      drainSeconds: finite(hotKey.seconds),
    },
    loss: lossJson(forecast.loss),
    longerRetention: forecast.retention.map(({ topic, seconds, bytes, diskBytes }) => ({
      topic: topic.name,
      seconds: finite(seconds),
      bytes: finite(bytes),
      diskBytes: diskBytes && Math.round(diskBytes),
    })),
    compaction: forecast.compaction.map(({ topic, valueSeconds, tombstoneSeconds }) => ({
      topic: topic.name,
      valueSeconds: finite(valueSeconds),
      tombstoneSeconds: finite(tombstoneSeconds),
    })),
    keylessShare: backlog.partitions.some(({ keyless }) => keyless !== undefined)
      ? finite(keylessLagShare(backlog))
      : null,
    remedies: (advice?.remedies ?? []).map((remedy) => remedyJson(view, remedy)),
    recommended: advice?.recommended?.name ?? null,
    steps: planSteps(view),
    notes: forecast.notes.map((note) => ({ kind: note.kind, text: noteText(note, words) })),
    history: history ? historyJson(history, words) : null,
    sample: history?.saved
      ? null
      : sampled && {
          group: sampled.group,
          seconds: finite(sampled.seconds),
          endedAt: new Date(sampled.endedAtMs).toISOString(),
          offsetLag: sampled.offsetLag,
          deletedOffsets: sampled.deletedOffsets,
          fetchedBytes: sampled.fetchedBytes,
        },
    rehearsal: rehearsal && rehearsalJson(rehearsal),
  };
}
