import type { Random } from '../../ports/random.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { DescribeUserScramCredentials } from '../../protocol/messages/50-describe-user-scram-credentials.ts';
import { AlterUserScramCredentials } from '../../protocol/messages/51-alter-user-scram-credentials.ts';
import { SCRAM, SCRAM_ITERATIONS_MIN, saltedPasswordOf } from '../../security/scram.ts';
import { ClientError } from '../client-error.ts';
import type { AdminCalls } from './admin-calls.ts';

/** A change to a SCRAM credential (KIP-554). The password is salted and hashed locally, and never sent. */
export interface ScramChange {
  /** SCRAM-SHA-256 or SCRAM-SHA-512 */
  readonly mechanism: string;
  /** The new password, or null to delete the credential. */
  readonly password: string | null;
  readonly iterations?: number;
}

export interface ScramDescription {
  readonly user: string;
  readonly credentials: readonly { readonly mechanism: string; readonly iterations: number }[];
}

const SALT_BYTES = 16;

export async function alterScramCredentials(
  calls: AdminCalls,
  random: Random,
  user: string,
  changes: readonly ScramChange[],
): Promise<void> {
  const typed = changes.map((change) => {
    const mechanism = SCRAM.find((each) => each.mechanism === change.mechanism);
    if (mechanism !== undefined) return { ...change, mechanism };
    const allowed = SCRAM.map((each) => each.mechanism).join(', ');
    throw new ClientError(
      'UNSUPPORTED_SASL_MECHANISM',
      `${change.mechanism} is not a SCRAM mechanism; expected one of ${allowed}`,
    );
  });
  // A request may contain only one change per user.
  for (const { mechanism, password, iterations = SCRAM_ITERATIONS_MIN } of typed) {
    const salt = random.bytes(SALT_BYTES);
    const name = { name: user, mechanism: mechanism.type };
    const body =
      password === null
        ? { deletions: [name], upsertions: [] }
        : {
            deletions: [],
            upsertions: [
              { ...name, iterations, salt, saltedPassword: saltedPasswordOf(mechanism, password, salt, iterations) },
            ],
          };
    await calls.retrying('alter credentials', async () => {
      const { results } = await calls.atController(AlterUserScramCredentials, body);
      for (const each of results) calls.check(each.errorCode, `user ${user}`, each.errorMessage);
    });
  }
}

/** Null means all users. Users without credentials are omitted. */
export function describeScramCredentials(
  calls: AdminCalls,
  users: readonly string[] | null,
): Promise<readonly ScramDescription[]> {
  return calls.retrying('describe credentials', async () => {
    const response = await calls.atAny(DescribeUserScramCredentials, {
      users: users?.map((name) => ({ name })) ?? null,
    });
    calls.check(response.errorCode, 'credentials', response.errorMessage);
    return response.results.flatMap(({ user, errorCode, errorMessage, credentialInfos }) => {
      if (errorCode === ErrorCode.RESOURCE_NOT_FOUND) return [];
      calls.check(errorCode, `user ${user}`, errorMessage);
      const credentials = credentialInfos.map(({ mechanism, iterations }) => ({
        mechanism: SCRAM.find(({ type }) => type === mechanism)?.mechanism ?? `mechanism ${mechanism}`,
        iterations,
      }));
      return [{ user, credentials }];
    });
  });
}
