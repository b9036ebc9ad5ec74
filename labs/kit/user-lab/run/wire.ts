/**
 * How a lab's records are stored in Kafka.
 *
 * The checkers identify a record by its value. Inside mqlab, that is therefore the id, and the rest is in headers. In a
 * topic, the value is the JSON of the whole record, which any client can parse. A tombstone has a null value, and its
 * id in a header.
 */
import { overrideConsumer } from '../../application/recorded-clients.ts';
import type { ClientDriver, OutgoingRecord, PolledRecord } from '../../drivers/driver.ts';
import type { LabReceived, LabRecord } from '../define-lab.ts';
import type { Encoded } from '../file/definition.ts';

const ID = /^r[1-9]\d*$/;
/** From the most exact: a string of JSON, or a word. */
const IDS_IN_TEXT = [/(?<=")r[1-9]\d*(?=")/g, /(?<![A-Za-z\d])r[1-9]\d*(?![A-Za-z\d])/g];

/** Without the parts that are undefined. */
const partsOf = (parts: Pick<Encoded, 'value' | 'headers' | 'fields'>): Record<string, string> =>
  Object.fromEntries(Object.entries(parts).filter(([, text]) => text !== undefined));

export function toKafka(topic: string, { id, key, value, headers, fields }: Encoded): OutgoingRecord {
  return { topic, key, value: id, headers: partsOf({ value, headers, fields }) };
}

/** Empty headers are not enumerable, so that they appear neither in JSON nor in a comparison. */
export function decoded({ id, key, value = 'null', headers = '{}', fields }: Encoded): LabReceived {
  const property = { value: JSON.parse(headers), enumerable: headers !== '{}', writable: true };
  const message = { id, key, value: JSON.parse(value), ...(fields && JSON.parse(fields)) };
  return Object.defineProperty(message, 'headers', property) as LabReceived;
}

export function fromKafka({ topic, partition, offset, key, value: id, headers }: PolledRecord): LabRecord {
  return Object.assign(decoded({ id, key, ...headers }), { topic, partition, offset });
}

function stored({ value: id, headers: parts, ...record }: OutgoingRecord): OutgoingRecord {
  const { value, headers, fields } = parts!;
  const texts = Object.entries(JSON.parse(headers ?? '{}')).map(([name, each]) => [
    name,
    typeof each === 'string' ? each : JSON.stringify(each),
  ]);
  const own = Object.fromEntries(texts);
  if (value === 'null') return { ...record, value: '', isTombstone: true, headers: { ...own, id } };
  const json = `{"id":${JSON.stringify(id)},"key":${JSON.stringify(record.key)},"value":${value ?? null}`;
  const rest = [headers && `,"headers":${headers}`, fields && `,${fields.slice(1, -1)}`].join('');
  return { ...record, value: `${json}${rest}}`, ...(headers && { headers: own }) };
}

type Content = Pick<PolledRecord, 'key' | 'value' | 'headers'>;

function jsonIn(text: string): Partial<LabReceived> | null {
  try {
    return JSON.parse(text);
  } catch {
    return text as never;
  }
}

/** A user's client may have any format, with the id somewhere in it. Empty if it has none, or several. */
export function idIn({ key, value, headers = {} }: Content, json = jsonIn(value)): string {
  const stated = [json?.id, headers.id].find((id) => typeof id === 'string' && ID.test(id));
  if (stated !== undefined) return stated;
  // mqlab's producer accepts any id.
  if (headers.id !== undefined && (value === '' || value === 'null')) return headers.id;
  if (typeof json?.id === 'string' && 'key' in json && 'value' in json) return json.id;
  const text = [value, ...Object.values(headers), key].join(' ');
  const [found = []] = IDS_IN_TEXT.map((form) => [...new Set(text.match(form))]).filter(({ length }) => length > 0);
  return found.length === 1 ? found[0]! : '';
}

/** Converts a record of a topic to mqlab's form. */
function identified(record: PolledRecord): PolledRecord {
  const json = jsonIn(record.value);
  const id = idIn(record, json);
  const { id: _, ...ofTombstone } = record.headers ?? {};
  const isWhole = json?.id === id && 'value' in json;
  const given = isWhole ? json : record.value === '' ? { value: null, headers: ofTombstone } : { value: json };
  const { id: __, key, value, headers = record.headers, ...fields } = given as Partial<LabReceived>;
  const others = Object.keys(fields).length === 0 ? undefined : fields;
  const [text, ofHeaders, ofFields] = [value, headers, others].map((each) => JSON.stringify(each));
  return { ...record, value: id, headers: partsOf({ value: text, headers: ofHeaders, fields: ofFields }) };
}

/** The same client, which converts each record that it sends or polls. */
export function converting(client: ClientDriver): ClientDriver {
  const sending = <Driver extends { send(record: OutgoingRecord): unknown }>(driver: Driver): Driver => ({
    ...driver,
    send: (record) => driver.send(stored(record)),
  });
  return {
    ...client,
    producer: (settings) => client.producer(settings).then(sending),
    transactional: (settings) => client.transactional(settings).then(sending),
    async consumer(settings) {
      const consumer = await client.consumer(settings);
      return overrideConsumer(consumer, { poll: async (ms) => (await consumer.poll(ms)).map(identified) });
    },
  };
}
