import { UsageError } from '../../support/usage-error.ts';

/** Kafka reserves the first ids, which start with 15 zero bytes. */
const FORM = /^(?!A{20})[\w-]{22}$/;

/** Validates a directory id. The last character has spare bits, which are cleared as in Kafka. Throws UsageError. */
export function directoryIdOf(flag: string, text: string): string {
  if (FORM.test(text)) return Buffer.from(text, 'base64url').toString('base64url');
  throw new UsageError(
    `${flag}: ${text} is not a directory id; expected 22 characters, as from mqlab storage random-uuid`,
  );
}
