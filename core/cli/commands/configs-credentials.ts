import type { Admin } from '../../client/admin/admin.ts';
import type { ConfigChange } from '../../client/admin/configs.ts';
import type { ScramChange, ScramDescription } from '../../client/admin/credentials.ts';
import { SCRAM, SCRAM_ITERATIONS_MAX, SCRAM_ITERATIONS_MIN } from '../../security/scram.ts';
import { UsageError, wholeNumber } from '../../support/usage-error.ts';
import { credentialParts } from '../values/listed-properties.ts';

/**
 * SCRAM credentials in the syntax of kafka-configs: `SCRAM-SHA-512=[iterations=8192,password=…]`. Messages never
 * include the password.
 */
export const isCredential = ({ name }: ConfigChange): boolean => /^SCRAM/i.test(name);

export function scramChangeOf({ name, operation, value }: ConfigChange): ScramChange {
  if (operation === 'delete') return { mechanism: name, password: null };
  const { password, iterations } = credentialParts(value ?? '', ['iterations', 'password']) ?? {};
  const isKnown = SCRAM.some(({ mechanism }) => mechanism === name);
  if (password === undefined || password === '' || !isKnown) {
    const names = SCRAM.map(({ mechanism }) => mechanism).join(' or ');
    throw new UsageError(`--add-config ${name}: expected ${names}, followed by =[iterations=N,password=…]`);
  }
  if (iterations === undefined) return { mechanism: name, password };
  const rounds = wholeNumber('iterations', iterations, SCRAM_ITERATIONS_MIN, SCRAM_ITERATIONS_MAX);
  return { mechanism: name, password, iterations: rounds };
}

/** Returns the SCRAM credentials of the described users, or none if the entity includes a client ID. */
export async function credentialsOf(
  admin: Admin,
  entities: readonly { readonly type: string; readonly name: string | null | undefined }[],
): Promise<readonly ScramDescription[]> {
  const [only, other] = entities;
  if (only?.type !== 'users' || only.name === null || other !== undefined) return [];
  return admin.describeUserScramCredentials(only.name === undefined ? null : [only.name]);
}
