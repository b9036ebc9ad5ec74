/** Says why the run without faults did not work, and what to change. Each message ends with the service's output. */
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';
import type { Search } from './profile.ts';
import { isMissing } from './readings.ts';
import type { Settled } from './settle.ts';

const OUTPUT_LINES_SHOWN = 15;
const LINE_CHARACTERS_SHOWN = 200;

/** Whether the service's first fetch left out the messages that were already there. */
export function isSkippingBacklog({ latest, conversation }: Rig): boolean {
  return conversation.firstDeliveryAtMs === null && [...latest!.positions.values()].some((offset) => offset > 0);
}

export function explainStart(rig: Rig): string {
  return withOutput(rig, startProblem(rig));
}

function startProblem(rig: Rig): string {
  const { settings, cluster, conversation } = rig;
  const { service, topic, send } = settings;
  const { apis, groups, requestedTopics, startsAtEnd } = conversation.traits;
  const { exit } = rig.latest!;
  if (cluster.rejection !== null) return `${service} cannot be checked with --bootstrap-server. ${cluster.rejection}.`;
  if (exit?.startsWith('could not')) return `${service} did not start: it ${exit}. Check the command after --.`;
  if (exit !== null) {
    if (apis.size > 0)
      return `${service} did not start: it ${exit} before it was ready. It must keep running in the foreground.`;
    return (
      `${service} did not start: it ${exit} before it connected to Kafka. It gets the broker's address in ` +
      'KAFKA_BOOTSTRAP_SERVERS. For another variable, add --env NAME={bootstrap}.'
    );
  }
  if (send !== undefined) return `${service} never listened on the port that it got as {port}.`;
  if (apis.size === 0) {
    return (
      `${service} never connected to Kafka. It must use the address in KAFKA_BOOTSTRAP_SERVERS, without TLS or SASL. ` +
      'Pass {bootstrap} in an argument or with --env NAME={bootstrap}. If the address is hard-coded, add --port 9092.'
    );
  }
  if (apis.has('ShareGroupHeartbeat')) return `${service} uses a share group, which mqlab check does not support.`;
  if (isSkippingBacklog(rig)) {
    return startsAtEnd
      ? `${service} skipped the messages that were written before it started, because it has ` +
          'auto.offset.reset=latest. A new group loses such messages. Set auto.offset.reset=earliest, or add ' +
          '--existing-group to check a group that has committed before.'
      : `${service} started at an offset that it has stored itself. Clear its stored offsets with --reset.`;
  }
  const others = [...requestedTopics].filter((name) => name !== topic && name !== settings.effectsTopic);
  const hint = others.length > 0 ? `It asked for ${others.slice(0, 5).join(', ')}. Is --topic right?` : '';
  if (groups.size === 0 || !requestedTopics.has(topic!)) {
    return `${service} connected to Kafka, but never subscribed to ${topic}. ${hint || 'Is --topic right?'}`;
  }
  return `${service} joined group ${[...groups].join(', ')}, but never fetched from ${topic}. ${hint}`;
}

/** `settled` is null if no `--send` command succeeded. */
export async function explainEffects(
  search: Search,
  batch: readonly Message[],
  settled: Settled | null,
): Promise<string> {
  return withOutput(search.rig, await effectsProblem(search, batch, settled));
}

async function effectsProblem(
  { rig, feed }: Search,
  batch: readonly Message[],
  settled: Settled | null,
): Promise<string> {
  const { service, send, partitions } = rig.settings;
  if (settled === null || batch.some(({ isAcknowledged }) => !isAcknowledged)) {
    const { exitCode, stdout, stderr } = feed.lastFailure!;
    const how = exitCode === null ? 'timed out' : `exited with code ${exitCode}`;
    return `The --send command ${how} without any fault. Exit code 0 must mean that the service accepted the message.\n${(stderr || stdout).trim().slice(-500)}`;
  }
  if (settled.readError !== null) return `Cannot read the effects: ${settled.readError.message}`;
  const example = batch[0]!;
  const asMessage = `mqlab sent ${example.value.slice(0, LINE_CHARACTERS_SHOWN)}. Use --message or --input for another format.`;
  if (rig.starts > 1) {
    return `${service} exited ${rig.starts - 1} times while it handled messages, without any fault. ${send ? '' : asMessage}`;
  }
  for (const [source, reading] of settled.readings) {
    const twice = batch.find((message) => (reading.get(message)?.length ?? 0) > 1);
    const missing = batch.filter((message) => !reading.has(message) && isMissing(message, settled.readings, rig));
    if (missing.length === batch.length) {
      const lines = (await source.read().catch(() => [])).map(({ text }) => text).filter((text) => text.trim() !== '');
      const shown = lines.length === 0 ? 'nothing' : `lines such as "${lines.at(-1)!.slice(0, LINE_CHARACTERS_SHOWN)}"`;
      return (
        `${service} received ${example.id} to ${batch.at(-1)!.id}, but no effect contains an id: ${source.flag} shows ` +
        `${shown}. Each effect must contain the id of its message. ${send ? '' : asMessage}`
      );
    }
    if (missing.length > 0) {
      const isOnePartition = partitions > 1 && rig.latest!.positions.size < partitions && send === undefined;
      const hint = isOnePartition
        ? 'It does not read every partition. Add --partitions 1.'
        : 'Does --reset clear all its state?';
      return `Without any fault, ${missing.map(({ id }) => id).join(', ')} had no effect in ${source.flag}. ${hint}`;
    }
    if (twice !== undefined && rig.settings.expect !== 'at-least-once') {
      const lines = reading.get(twice)!.map(({ text }) => `  ${text.slice(0, LINE_CHARACTERS_SHOWN)}`);
      return [
        `Without any fault, ${source.flag} shows ${twice.id} ${lines.length} times. It must show one line per message.`,
        ...lines.slice(0, 3),
      ].join('\n');
    }
  }
  return `${service} processed the messages, but then stopped fetching. It must keep running.`;
}

function withOutput({ latest, previous }: Rig, problem: string): string {
  const output = (previous?.exit ? previous : latest)?.output ?? [];
  const lines = output.slice(-OUTPUT_LINES_SHOWN).map((line) => `  | ${line.slice(0, LINE_CHARACTERS_SHOWN)}`);
  return [
    problem.trim(),
    ...(lines.length === 0 ? ['The service printed nothing.'] : ['Its output ended with:', ...lines]),
  ].join('\n');
}
