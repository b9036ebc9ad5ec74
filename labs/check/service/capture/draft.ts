/** Turns a published message into the options that would send exactly that message again. */

import { attempt } from '@mqlab/core/support/errors.ts';
import { escapedBytes, UNESCAPE } from '../codecs/escaped-bytes.ts';
import { isText } from '../codecs/schemaless.ts';
import { formatNote, keyIn } from '../codecs/suggest.ts';
import { splitFrame } from '../codecs/wire-format.ts';
import type { ServiceCheck } from '../options.ts';
import type { Publication } from '../rig/publication.ts';
import { fieldsInBytes } from './fields.ts';
import { CaptureError } from './producer.ts';

export type Draft = ServiceCheck & { readonly message: string; readonly headers: Readonly<Record<string, string>> };

/** A copy would put every message into the producer's trace. */
const TRACING = /^(traceparent|tracestate|baggage|b3|x-b3-.*|uber-trace-id|sentry-trace|x-datadog-.*|sw8.*)$/i;
const BODY_BYTES_MAX = 256 * 1024;

/**
 * @param decode Set if the user has named the schema.
 * @throws CheckSetupError if mqlab cannot write another message in that format.
 */
export function draftOf(
  { body, key, headers, properties }: Publication,
  notes: string[],
  decode?: (bytes: Buffer) => string,
): Draft {
  const { text, keyFormat } = (key && keyIn(key, notes)) || {};
  return {
    ...bodyOf(body, decode),
    ...(text !== undefined && { key: text, ...(keyFormat !== 'string' && { keyFormat }) }),
    headers: Object.fromEntries(Object.entries(headers).filter(([name]) => !TRACING.test(name))),
    ...(properties && { properties: JSON.stringify(properties) }),
  };
}

function bodyOf(body: Buffer, decode?: (bytes: Buffer) => string): Pick<Draft, 'message' | 'encode'> {
  const fail = (problem: string): never => {
    throw new CaptureError(`--capture: ${problem}`);
  };
  if (body.length > BODY_BYTES_MAX)
    fail(`the message has ${body.length} bytes, and the limit is ${BODY_BYTES_MAX}. Publish a smaller one.`);
  if (decode !== undefined) {
    // Bytes that are also valid text have a second reading after the first.
    const text = decode(body);
    const message = [text, text.slice(0, text.indexOf('} ') + 1)].find((each) => attempt(() => JSON.parse(each)));
    return { message: message ?? fail('the message does not fit --schema.') };
  }
  if (isText(body)) return { message: body.toString() };
  const message = escapedBytes(body);
  // The id of a schema is valid only in the registry of this run.
  const isCopyable = fieldsInBytes(message).length > 0 && splitFrame(body) === undefined;
  return isCopyable
    ? { message, encode: UNESCAPE }
    : fail(`mqlab cannot put new ids into the message. ${formatNote(body)}`);
}
