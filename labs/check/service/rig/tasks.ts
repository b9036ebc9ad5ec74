/** Puts a message into the envelope of the service's framework, and explains a worker that rejects it. */

import { createHash } from 'node:crypto';
import { CLOCK } from '../clock.ts';
import type { Envelope, Framework } from '../frameworks/framework.ts';
import { frameworkNamed, transportOf } from '../frameworks/list.ts';
import type { PlainRecord } from './messages.ts';
import type { Settings } from './setup.ts';
import { fill } from './templates.ts';

/** A record without a task stays as it is. So does the body of a poison message. */
export function inEnvelope(record: PlainRecord, id: string, queue: string, settings: Settings): PlainRecord {
  const { step, value } = record;
  const envelope = envelopeOf(frameworkNamed(settings.framework), settings);
  if (step.task === undefined || envelope === undefined) return record;
  const data = String(value);
  const [args, kwargs] = /^\s*\[/.test(data) ? [data, '{}'] : ['[]', data];
  const taskId = uuidOf(`${id} ${settings.steps.indexOf(step)}`);
  const values = { task: step.task, taskId, queue, nowMs: String(CLOCK.wall()), data, args, kwargs };
  const headers = Object.entries({ contentType: 'application/json', ...envelope.headers })
    .filter(([key]) => !Object.hasOwn(step.headers, key))
    .map(([key, template]) => ({ key, value: Buffer.from(fill(template, values)) }));
  return {
    ...record,
    value: typeof value === 'string' ? fill(envelope.body, values) : value,
    headers: [...headers, ...record.headers],
  };
}

/** What to change, if this line of the service's output says that its framework has no handler for mqlab's messages. */
export function rejectionIn(line: string, framework: Framework | undefined, settings: Settings): string | undefined {
  const { steps, service, send, input } = settings;
  const envelope = envelopeOf(framework, settings);
  if (send !== undefined || envelope === undefined) return undefined;
  const tasks = steps.flatMap(({ task }) => task ?? []);
  if (envelope.misrouting?.test(line) && (tasks.length > 0 || input === undefined))
    return `${service} dropped the message, because its routing key belongs to another handler. Give --task ${envelope.naming}, without --routing-key.`;
  if (!envelope.rejection.test(line)) return undefined;
  // An input file may have some bad records.
  if (tasks.length === 0)
    return input === undefined
      ? `${service} has no handler for the message. ${missingTaskText(framework!, envelope)}`
      : undefined;
  // The worker may also get a task that the service itself has sent.
  const unknown = tasks.find((task) => line.includes(`'${task}'`) || line.includes(`: ${task}`));
  return unknown && `--task ${unknown}: ${service} has no handler with that name. Give ${envelope.naming}.`;
}

export function missingTaskText({ name }: Framework, envelope: Envelope): string {
  const content = hasArguments(envelope) ? 'arguments' : 'payload';
  return `A ${name} worker needs --task NAME, with only the ${content} in --message, such as '${exampleMessageOf(envelope)}'. Give ${envelope.naming}.`;
}

export function hasArguments({ body }: Envelope): boolean {
  return body.includes('{args}');
}

export function exampleMessageOf(envelope: Envelope): string {
  return hasArguments(envelope) ? '["{id}"]' : '{"id":"{id}"}';
}

function envelopeOf(framework: Framework | undefined, { brokerDefinition }: Settings): Envelope | undefined {
  const task = transportOf(framework, brokerDefinition.name)?.task;
  return task === 'topic' ? undefined : task;
}

/** A duplicate has the task id of its original, as it has after a publisher's retry. */
function uuidOf(text: string): string {
  const digits = createHash('sha256').update(text).digest('hex');
  return digits.replace(/^(.{8})(.{4})(.{3})(.{3})(.{12}).*/, '$1-$2-4$3-8$4-$5');
}
