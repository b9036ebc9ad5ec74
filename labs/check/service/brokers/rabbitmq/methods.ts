/** The AMQP 0-9-1 methods that the proxy reads or writes, and the properties of a message. Any other is `other`. */
import { FieldReader, longBytes, shortString, type Table, tableOf, unsigned } from './fields.ts';

/** Neighboring bits share an octet. `bytes` is a long string or a table, which stays encoded. */
interface Types {
  bit: boolean;
  short: number;
  long: number;
  longlong: number;
  text: string;
  bytes: Buffer;
}
type Fields = Readonly<Record<string, keyof Types>>;

const CLOSE = { code: 'short', text: 'text', classId: 'short', methodId: 'short' } as const;
const ROUTE = { exchange: 'text', routingKey: 'text' } as const;
const QUEUE = { ticket: 'short', queue: 'text' } as const;
const LIFETIME = { passive: 'bit', durable: 'bit' } as const;
const END = { nowait: 'bit', table: 'bytes' } as const;
const DELIVERY = { deliveryTag: 'longlong', redelivered: 'bit', ...ROUTE } as const;

/** The class id, the method id, and the arguments in the order of the wire. They are left out if nothing reads them. */
const METHODS = {
  'connection.start-ok': [10, 11, { table: 'bytes', mechanism: 'text', response: 'bytes', locale: 'text' }],
  'connection.tune-ok': [10, 31, { channelMax: 'short', frameMax: 'long', heartbeat: 'short' }],
  'connection.open': [10, 40, { vhost: 'text', capabilities: 'text', insist: 'bit' }],
  'connection.close': [10, 50, CLOSE],
  'connection.close-ok': [10, 51, {}],
  'connection.blocked': [10, 60, { reason: 'text' }],
  'connection.unblocked': [10, 61, {}],
  'channel.open': [20, 10, {}],
  'channel.flow': [20, 20, {}],
  'channel.flow-ok': [20, 21, {}],
  'channel.close': [20, 40, CLOSE],
  'channel.close-ok': [20, 41, {}],
  'access.request': [30, 10, {}],
  'exchange.declare': [
    40,
    10,
    { ticket: 'short', exchange: 'text', type: 'text', ...LIFETIME, autoDelete: 'bit', internal: 'bit', ...END },
  ],
  'exchange.declare-ok': [40, 11, {}],
  'exchange.delete': [40, 20, { ticket: 'short', exchange: 'text', ifUnused: 'bit', nowait: 'bit' }],
  'exchange.delete-ok': [40, 21, {}],
  'exchange.bind': [40, 30, { ticket: 'short', destination: 'text', ...ROUTE, ...END }],
  'exchange.bind-ok': [40, 31, {}],
  'exchange.unbind': [40, 40, { ticket: 'short', destination: 'text', ...ROUTE, ...END }],
  'exchange.unbind-ok': [40, 51, {}],
  'queue.declare': [50, 10, { ...QUEUE, ...LIFETIME, exclusive: 'bit', autoDelete: 'bit', ...END }],
  'queue.declare-ok': [50, 11, { queue: 'text', messageCount: 'long', consumerCount: 'long' }],
  'queue.bind': [50, 20, { ...QUEUE, ...ROUTE, ...END }],
  'queue.bind-ok': [50, 21, {}],
  'queue.purge': [50, 30, { ...QUEUE, nowait: 'bit' }],
  'queue.purge-ok': [50, 31, {}],
  'queue.delete': [50, 40, { ...QUEUE, ifUnused: 'bit', ifEmpty: 'bit', nowait: 'bit' }],
  'queue.delete-ok': [50, 41, {}],
  'queue.unbind': [50, 50, { ...QUEUE, ...ROUTE, table: 'bytes' }],
  'queue.unbind-ok': [50, 51, {}],
  'basic.qos': [60, 10, { prefetchSize: 'long', prefetchCount: 'short', global: 'bit' }],
  'basic.consume': [60, 20, { ...QUEUE, consumerTag: 'text', noLocal: 'bit', noAck: 'bit', exclusive: 'bit', ...END }],
  'basic.consume-ok': [60, 21, { consumerTag: 'text' }],
  'basic.cancel': [60, 30, { consumerTag: 'text', nowait: 'bit' }],
  'basic.cancel-ok': [60, 31, { consumerTag: 'text' }],
  'basic.publish': [60, 40, { ticket: 'short', ...ROUTE, mandatory: 'bit', immediate: 'bit' }],
  'basic.return': [60, 50, { code: 'short', text: 'text', ...ROUTE }],
  'basic.deliver': [60, 60, { consumerTag: 'text', ...DELIVERY }],
  'basic.get': [60, 70, { ...QUEUE, noAck: 'bit' }],
  'basic.get-ok': [60, 71, { ...DELIVERY, messageCount: 'long' }],
  'basic.get-empty': [60, 72, {}],
  'basic.ack': [60, 80, { deliveryTag: 'longlong', multiple: 'bit' }],
  'basic.reject': [60, 90, { deliveryTag: 'longlong', requeue: 'bit' }],
  'basic.recover-async': [60, 100, { requeue: 'bit' }],
  'basic.recover': [60, 110, { requeue: 'bit' }],
  'basic.nack': [60, 120, { deliveryTag: 'longlong', multiple: 'bit', requeue: 'bit' }],
  'confirm.select': [85, 10, {}],
  'tx.select': [90, 10, {}],
  'tx.commit': [90, 20, {}],
  'tx.commit-ok': [90, 21, {}],
  'tx.rollback': [90, 30, {}],
} as const satisfies Record<string, readonly [number, number, Fields]>;

type Name = keyof typeof METHODS;
type ValuesOf<F extends Fields> = { readonly [K in keyof F]: Types[F[K]] };

export type Known = { [N in Name]: { readonly name: N } & ValuesOf<(typeof METHODS)[N][2]> }[Name];
export type Method = Known | { readonly name: 'other' };
export type MethodOf<N extends Name> = Extract<Known, { readonly name: N }>;

export interface Properties {
  /** Those that only `--capture` needs. */
  readonly others: Readonly<Record<string, string | number | undefined> & { replyTo: string }>;
  readonly headers: Table;
  readonly isPersistent: boolean;
  readonly correlationId: string;
  readonly expiration: string;
  readonly messageId: string;
  readonly userId?: string | undefined;
}

/** In their order in a content header, up to the last one that the proxy changes. A number is a size in bytes. */
const PROPERTY_TYPES = {
  contentType: 'shortString',
  contentEncoding: 'shortString',
  headers: 'longBytes',
  deliveryMode: 1,
  priority: 1,
  correlationId: 'shortString',
  replyTo: 'shortString',
  expiration: 'shortString',
  messageId: 'shortString',
  timestamp: 8,
  type: 'shortString',
  userId: 'shortString',
} as const;

export type EncodedProperties = { -readonly [Name in keyof typeof PROPERTY_TYPES]?: Buffer | undefined };

const NAMES = new Map(Object.entries(METHODS).map(([name, [classId, id]]) => [`${classId}.${id}`, name as Name]));
const SIZES = { short: 2, long: 4, longlong: 8 } as const;

export function hasContent({ name }: Method): boolean {
  return name === 'basic.publish' || name === 'basic.return' || name === 'basic.deliver' || name === 'basic.get-ok';
}

/** @throws AmqpError */
export function decodeMethod(payload: Buffer): Method {
  const reader = new FieldReader(payload);
  const name = NAMES.get(`${reader.integer(2)}.${reader.integer(2)}`);
  if (name === undefined) return { name: 'other' };
  const method: Record<string, unknown> = { name };
  let [octet, bit] = [0, 0];
  for (const [field, type] of Object.entries<keyof Types>(METHODS[name][2])) {
    if (type === 'bit') {
      if (bit === 0) octet = reader.integer(1);
      method[field] = ((octet >> bit++) & 1) === 1;
      continue;
    }
    bit = 0;
    if (type === 'text') method[field] = reader.shortString();
    else method[field] = type === 'bytes' ? reader.longBytes() : reader.integer(SIZES[type]);
  }
  return method as Known;
}

export function encodeMethod(method: Known): Buffer {
  const [classId, id, fields] = METHODS[method.name];
  const parts = [unsigned(classId, 2), unsigned(id, 2)];
  let bit = 0;
  for (const [field, type] of Object.entries<keyof Types>(fields)) {
    const value = (method as Record<string, unknown>)[field];
    if (type === 'bit') {
      if (bit === 0) parts.push(Buffer.alloc(1));
      parts.at(-1)![0]! |= Number(value) << bit++;
      continue;
    }
    bit = 0;
    if (type === 'text') parts.push(shortString(value as string));
    else parts.push(type === 'bytes' ? longBytes(value as Buffer) : unsigned(value as number, SIZES[type]));
  }
  return Buffer.concat(parts);
}

/** Reads a content header, up to the last property that matters here. @throws AmqpError */
export function decodeHeader(payload: Buffer): { readonly bodyBytes: number; readonly properties: Properties } {
  const reader = new FieldReader(payload);
  reader.take(4);
  const bodyBytes = reader.integer(8);
  const flags = reader.integer(2);
  let flag = 16;
  const next = <T>(read: () => T): T | undefined => ((flags >> --flag) & 1 ? read() : undefined);
  const text = (): string => next(() => reader.shortString()) ?? '';
  const [contentType, contentEncoding] = [text(), text()];
  const headers = next(() => tableOf(reader.longBytes())) ?? {};
  const [deliveryMode, priority] = [next(() => reader.integer(1)), next(() => reader.integer(1))];
  const [correlationId, replyTo, expiration, messageId] = [text(), text(), text(), text()];
  const [timestamp, type, userId] = [next(() => reader.integer(8)), text(), next(() => reader.shortString())];
  const others = { contentType, contentEncoding, priority, replyTo, timestamp, type, appId: text() };
  const isPersistent = deliveryMode === 2;
  return { bodyBytes, properties: { headers, isPersistent, correlationId, expiration, messageId, userId, others } };
}

/** The payload of a content header in which the properties that `edit` returns are replaced. Undefined removes one. */
export function editProperties(payload: Buffer, edit: (old: EncodedProperties) => EncodedProperties): Buffer {
  const reader = new FieldReader(payload);
  const head = reader.take(12);
  let flags = reader.integer(2);
  const old: EncodedProperties = {};
  const names = Object.keys(PROPERTY_TYPES) as (keyof EncodedProperties)[];
  const flagAt = (at: number): number => 0x8000 >> at;
  for (const [at, name] of names.entries()) {
    const type = PROPERTY_TYPES[name];
    if (flags & flagAt(at))
      old[name] = typeof type === 'number' ? reader.take(type) : reader.encoded(() => reader[type]());
  }
  const edited = { ...old, ...edit(old) };
  for (const [at, name] of names.entries()) flags = edited[name] ? flags | flagAt(at) : flags & ~flagAt(at);
  return Buffer.concat([head, unsigned(flags, 2), ...names.flatMap((name) => edited[name] ?? []), reader.rest()]);
}

/** The payload of a content header with other headers and another `reply_to`. A missing property stays missing. */
export function changeProperties(
  payload: Buffer,
  change: { headers(table: Buffer): Buffer; replyTo?(queue: string): string },
): Buffer {
  return editProperties(payload, ({ headers, replyTo }) => ({
    headers: headers && longBytes(change.headers(new FieldReader(headers).longBytes())),
    replyTo: replyTo && change.replyTo ? shortString(change.replyTo(new FieldReader(replyTo).shortString())) : replyTo,
  }));
}
