/** Encodes what the proxy only decodes: a method with its message. */
import { encodeTable, entriesFor, longBytes, shortString, unsigned } from '../../../service/brokers/rabbitmq/fields.ts';
import { frameOf, methodFrame } from '../../../service/brokers/rabbitmq/frames.ts';
import type { Known } from '../../../service/brokers/rabbitmq/methods.ts';
import type { Publication } from './queues.ts';

/** A connection of a script has this one channel. */
export const CHANNEL = 1;
const [HEADER, BODY] = [2, 3];
const BASIC_CLASS = Buffer.of(0, 60, 0, 0);
/** The properties are the headers, the delivery mode and the message id. */
const FLAGS = Buffer.of(0x30, 0x80);

export function tableFor(values: object): Buffer {
  return encodeTable(entriesFor(values as Record<string, string | number>));
}

export function contentFrames(method: Known, { body, headers, isPersistent, messageId }: Publication): Buffer {
  const properties = [longBytes(tableFor(headers)), Buffer.of(isPersistent ? 2 : 1), shortString(messageId)];
  const header = Buffer.concat([BASIC_CLASS, unsigned(body.length, 8), FLAGS, ...properties]);
  const bodyFrames = body.length === 0 ? [] : [frameOf(BODY, CHANNEL, body)];
  return Buffer.concat([methodFrame(CHANNEL, method), frameOf(HEADER, CHANNEL, header), ...bodyFrames]);
}
