import { ClientError } from '../client-error.ts';

/** Converts a key or value to bytes. It is called once per record, in send order, and never for null. */
export type Serializer<T> = (topic: string, data: T) => Uint8Array;
/** Converts the bytes of a key or value. It is never called for null. */
export type Deserializer<T> = (topic: string, data: Buffer) => T;

/** The default serializer. Encodes strings as UTF-8 and passes bytes through. */
export const bytesSerializer: Serializer<unknown> = (_topic, data) => {
  if (data instanceof Uint8Array) return data;
  if (typeof data === 'string') return Buffer.from(data);
  throw new ClientError(
    'SERIALIZATION',
    `cannot serialize a value of type ${typeof data}: the default serializer accepts only strings and bytes; set keySerializer or valueSerializer`,
  );
};

/** Encodes a string as UTF-8. */
export const stringSerializer: Serializer<string> = (_topic, data) => Buffer.from(data);
/** Encodes a value as UTF-8 JSON. */
export const jsonSerializer: Serializer<unknown> = (_topic, data) => Buffer.from(JSON.stringify(data));

/** The default deserializer. Returns the bytes unchanged. */
export const bytesDeserializer: Deserializer<Buffer> = (_topic, data) => data;
/** Decodes UTF-8. */
export const stringDeserializer: Deserializer<string> = (_topic, data) => data.toString('utf8');
/** Parses UTF-8 JSON. */
export const jsonDeserializer: Deserializer<unknown> = (_topic, data) => JSON.parse(data.toString('utf8'));
