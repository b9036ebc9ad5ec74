/**
 * How a lab's records are stored in Kafka.
 *
 * The checkers identify a record by its value. Inside mqlab, that is therefore the id, and the rest is in headers. In a
 * topic, the value is the JSON of the whole record, which any client can parse.
 */
import { overrideConsumer } from '../../application/recorded-clients.ts';
import type { ClientDriver, OutgoingRecord, PolledRecord } from '../../drivers/driver.ts';
import type { LabReceived, LabRecord } from '../define-lab.ts';
import type { Encoded } from '../file/definition.ts';

const ID = /^r[1-9]\d*$/;
/** From the most exact: a string of JSON, or a word. */
const IDS_IN_TEXT = [/(?<=")r[1-9]\d*(?=")/g, /(?<![A-Za-z\d])r[1-9]\d*(?![A-Za-z\d])/g];

export function toKafka(topic: string, { id, key, value, headers }: Encoded): OutgoingRecord {
  return { topic, key, value: id, headers: headers === undefined ? { value } : { value, headers } };
}

/** Empty headers are not enumerable, so that they appear neither in JSON nor in a comparison. */
export function decoded({ id, key, value, headers = '{}' }: Encoded): LabReceived {
  const property = { value: JSON.parse(headers), enumerable: headers !== '{}', writable: true };
  return Object.defineProperty({ id, key, value: JSON.parse(value) }, 'headers', property) as LabReceived;
}

export function fromKafka({ topic, partition, offset, key, value: id, headers }: PolledRecord): LabRecord {
  return Object.assign(decoded({ id, key, value: headers!.value!, headers: headers!.headers }), {
    topic,
    partition,
    offset,
  });
}

function stored({ value: id, headers: parts, ...record }: OutgoingRecord): OutgoingRecord {
  const { value, headers } = parts!;
  const json = `{"id":${JSON.stringify(id)},"key":${JSON.stringify(record.key)},"value":${value}`;
  if (headers === undefined) return { ...record, value: `${json}}` };
  const texts = Object.entries(JSON.parse(headers)).map(([name, each]) => [
    name,
    typeof each === 'string' ? each : JSON.stringify(each),
  ]);
  return { ...record, value: `${json},"headers":${headers}}`, headers: Object.fromEntries(texts) };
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
  if (typeof json?.id === 'string' && 'key' in json && 'value' in json) return json.id;
  const text = [value, ...Object.values(headers), key].join(' ');
  const [found = []] = IDS_IN_TEXT.map((form) => [...new Set(text.match(form))]).filter(({ length }) => length > 0);
  return found.length === 1 ? found[0]! : '';
}

/** Converts a record of a topic to mqlab's form. */
export function identified(record: PolledRecord): PolledRecord {
  const json = jsonIn(record.value);
  const id = idIn(record, json);
  const { value, headers = record.headers } = json?.id === id && 'value' in json ? json : { value: json };
  const parts = { value: JSON.stringify(value), ...(headers && { headers: JSON.stringify(headers) }) };
  return { ...record, value: id, headers: parts };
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
