/** The checkers identify a record by its Kafka value. That is therefore the id, and the user's value is in a header. */
import type { OutgoingRecord, PolledRecord } from '../../drivers/driver.ts';
import type { LabRecord } from '../define-lab.ts';
import type { Encoded } from '../file/definition.ts';

export function toKafka(topic: string, { id, key, value }: Encoded): OutgoingRecord {
  return { topic, key, value: id, headers: { value } };
}

export function fromKafka({ topic, partition, offset, key, value, headers }: PolledRecord): LabRecord {
  return { id: value, key, value: JSON.parse(headers!.value!), topic, partition, offset };
}
