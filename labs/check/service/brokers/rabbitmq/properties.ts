/** The AMQP properties of mqlab's messages. */

import { attempt } from '@mqlab/core/support/errors.ts';
import { CheckSetupError } from '../../result.ts';
import type { Message, OwnedRecord } from '../../rig/messages.ts';
import type { Settings } from '../../rig/setup.ts';
import type { Table } from './fields.ts';

/** A header with one of these names, in any spelling, sets that property of the message instead. */
const TEXTS = ['contentType', 'contentEncoding', 'messageId', 'correlationId', 'replyTo', 'type', 'appId'];
/** With their largest values. */
const NUMBERS: Readonly<Record<string, number>> = { priority: 255, timestamp: Number.MAX_SAFE_INTEGER };
const ALL = [...TEXTS, ...Object.keys(NUMBERS), 'headers'];
const TEXT_BYTES_MAX = 255;

export function propertyNamed(name: string, among: readonly string[] = TEXTS): string | undefined {
  return among.find((each) => each.toLowerCase() === name.replace(/[-_]/g, '').toLowerCase());
}

/** As the specification spells it. */
export function specifiedName(property: string): string {
  return property.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

/** @throws CheckSetupError */
export function checkProperties(template: string): void {
  const fail = (problem: string): never => {
    throw new CheckSetupError(`--properties: ${problem}`);
  };
  const isTable = (value: unknown): value is Table => value instanceof Object && !Array.isArray(value);
  const given: unknown = attempt(() => JSON.parse(template.replace(/\{\w+\}/g, '1')));
  if (!isTable(given)) return fail('expected a JSON object, such as {"content_type":"text/plain"}');
  for (const [name, value] of Object.entries(given)) {
    const property = propertyNamed(name, ALL) ?? fail(`${name} is not one of ${ALL.map(specifiedName).join(', ')}`);
    const max = NUMBERS[property];
    if (property === 'headers' && !isTable(value)) fail('headers must be an object');
    if (max !== undefined && !(Number.isInteger(value) && Number(value) >= 0 && Number(value) <= max))
      fail(`${name} must be a whole number from 0 to ${max}`);
    if (TEXTS.includes(property) && !(typeof value === 'string' && Buffer.byteLength(value) <= TEXT_BYTES_MAX))
      fail(`${name} must be a string of up to ${TEXT_BYTES_MAX} bytes`);
  }
}

/** @param matching The headers that the route needs. */
export function propertiesOf(
  { message, record }: OwnedRecord,
  { steps, schema, encode }: Settings,
  matching: Table = {},
): Record<string, unknown> & { headers: Table } {
  const isEncoded = (record.step.schema ?? schema ?? encode) !== undefined;
  const textType = /^\s*[[{]/.test(message.value) ? 'application/json' : 'text/plain';
  const defaults = {
    contentType: isEncoded ? 'application/octet-stream' : textType,
    messageId: steps.length > 1 ? `${message.id}/${steps.indexOf(record.step) + 1}` : message.id,
  };
  const properties: Record<string, unknown> = record.properties === undefined ? defaults : parsed(record.properties);
  const headers: Record<string, unknown> = { ...matching, ...(properties.headers as Table) };
  for (const header of record.headers) {
    const property = propertyNamed(header.key);
    if (property !== undefined) properties[property] = header.value.toString();
    // A service may expect the type in either place.
    if (property === undefined || property === 'type') headers[header.key] = header.value.toString();
  }
  // The proxy recognizes a message by its id, which an encoding can hide.
  const { messageId, correlationId } = properties;
  const visible = JSON.stringify([messageId, correlationId, headers, isEncoded ? '' : String(record.value)]);
  if (!visible.includes(message.id)) headers['mqlab-id'] = message.id;
  return { persistent: true, ...properties, headers };
}

export function describe(message: Message, settings: Settings): { details: string; advice: string } {
  const { persistent, headers, ...properties } = propertiesOf({ message, record: message.records.at(-1)! }, settings);
  const pairs = Object.entries(properties).map(([name, value]) => `${specifiedName(name)}=${value}`);
  const names = Object.keys(headers).join(', ');
  const other = properties.contentType === 'application/json' ? 'text/plain' : 'application/json';
  return {
    details: `, with ${pairs.join(', ') || 'no properties'} and ${names === '' ? 'no headers' : `the headers ${names}`}`,
    advice: `--header sets a header or a property. For a listener that expects ${other === 'text/plain' ? 'a string' : 'JSON'}, add --header content_type=${other}.`,
  };
}

/** The client would write a small integer as one byte, which Java and Go do not take for an int. */
function parsed(json: string): Record<string, unknown> {
  const typed = (value: unknown): unknown => (value === (Number(value) | 0) ? { '!': 'int', value } : value);
  const entries = Object.entries<unknown>(JSON.parse(json)).map(([name, value]) => [
    propertyNamed(name, ALL),
    value instanceof Object
      ? Object.fromEntries(Object.entries(value).map(([key, each]) => [key, typed(each)]))
      : value,
  ]);
  return Object.fromEntries(entries);
}
