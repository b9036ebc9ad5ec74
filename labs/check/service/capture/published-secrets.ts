/** The secrets of a published message. The producer or the service may print them, even if it is not saved. */
import type { Publication } from '../rig/publication.ts';
import { secretTextsOf } from '../secrets/in-message.ts';

const SEARCHED_CHARACTERS_MAX = 256 * 1024;

/** @param decode Set if the user has named the schema. */
export function secretsOf(
  { body, key, headers, properties }: Publication,
  decode: (bytes: Buffer) => string = String,
): string[] {
  const message = decode(body).slice(0, SEARCHED_CHARACTERS_MAX);
  return secretTextsOf({ message, key: key?.toString(), headers, properties: JSON.stringify(properties) });
}
