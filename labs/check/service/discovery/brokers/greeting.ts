/** Recognizes the first bytes that a client sends to a broker. */
import { type BrokerName, KAFKA, RABBITMQ } from '../../broker-terms.ts';

const [METADATA, API_VERSIONS] = [3, 18];
/** The API key, the API version, the correlation id and the length of the client id. */
const HEADER_BYTES = 10;
const VERSION_MAX = 31;

export function brokerGreetedBy(chunk: Buffer): BrokerName | undefined {
  if (chunk.toString('latin1', 0, 4) === 'AMQP') return RABBITMQ;
  if (chunk.length < 4 + HEADER_BYTES) return undefined;
  const size = chunk.readUInt32BE(0);
  const isHeader = chunk.readUInt16BE(6) <= VERSION_MAX && HEADER_BYTES + Math.max(chunk.readInt16BE(12), 0) <= size;
  // PostgreSQL's startup message has the key of Metadata, but its size includes the size field.
  const isFirst = [METADATA, API_VERSIONS].includes(chunk.readUInt16BE(4)) && 4 + size <= chunk.length;
  return isHeader && isFirst ? KAFKA : undefined;
}
