import { ErrorCode } from '../protocol/errors.ts';
import { SCRAM, SCRAM_ITERATIONS_MAX, SCRAM_ITERATIONS_MIN, scramCredential } from '../security/scram.ts';
import { ACCEPTED, type Decision, type Outcome, refused } from './decision.ts';
import type { NewMetadataRecord } from './records/metadata-record.ts';
import type { ScramCredentials } from './scram-credentials.ts';

/** Pure decisions about SCRAM credentials (KIP-554). A request may alter each user only once. */

export interface ScramDeletion {
  readonly name: string;
  readonly mechanism: number;
}

export interface ScramUpsertion extends ScramDeletion {
  readonly iterations: number;
  readonly salt: Buffer;
  readonly saltedPassword: Uint8Array;
}

export interface AlteredUser extends Outcome {
  readonly user: string;
}

export function alterScramCredentials(
  credentials: ScramCredentials,
  deletions: readonly ScramDeletion[],
  upsertions: readonly ScramUpsertion[],
): Decision<readonly AlteredUser[]> {
  const records = new Map<string, NewMetadataRecord>();
  const failures = new Map<string, Outcome>();
  const alter = (name: string, decide: () => NewMetadataRecord | Outcome): void => {
    if (failures.has(name)) return;
    if (records.delete(name)) {
      failures.set(
        name,
        refused(ErrorCode.DUPLICATE_RESOURCE, 'A user credential cannot be altered twice in the same request'),
      );
      return;
    }
    const decided = decide();
    if ('kind' in decided) records.set(name, decided);
    else failures.set(name, decided);
  };
  for (const { name, mechanism } of deletions) {
    alter(name, () => {
      const problem = nameProblem(name, mechanism);
      if (problem !== null) return problem;
      return credentials.of(name).has(mechanism)
        ? { kind: 'removeUserScramCredential', name, mechanism }
        : refused(ErrorCode.RESOURCE_NOT_FOUND, 'Attempt to delete a user credential that does not exist');
    });
  }
  for (const upsertion of upsertions) {
    alter(upsertion.name, () => {
      const { name, mechanism, iterations } = upsertion;
      const problem = nameProblem(name, mechanism);
      if (problem !== null) return problem;
      if (iterations < SCRAM_ITERATIONS_MIN) return refused(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Too few iterations');
      if (iterations > SCRAM_ITERATIONS_MAX) return refused(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Too many iterations');
      if (upsertion.saltedPassword.length === 0)
        return { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage: null };
      return credentialRecord(upsertion);
    });
  }
  const accepted = [...records.keys()].map((user) => ({ ...ACCEPTED, user }));
  const failed = [...failures].map(([user, outcome]) => ({ ...outcome, user }));
  return { records: [...records.values()], response: [...accepted, ...failed] };
}

function nameProblem(name: string, mechanism: number): Outcome | null {
  if (name === '') return refused(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Username must not be empty');
  return SCRAM.some(({ type }) => type === mechanism)
    ? null
    : refused(ErrorCode.UNSUPPORTED_SASL_MECHANISM, 'Unknown SCRAM mechanism');
}

/** The salted password is not stored. */
function credentialRecord({ name, mechanism, salt, saltedPassword, iterations }: ScramUpsertion): NewMetadataRecord {
  const digest = SCRAM.find(({ type }) => type === mechanism)!;
  return {
    kind: 'userScramCredential',
    name,
    mechanism,
    ...scramCredential(digest, saltedPassword, salt, iterations),
  };
}

interface DescribedUser extends Outcome {
  readonly user: string;
  readonly credentialInfos: readonly { readonly mechanism: number; readonly iterations: number }[];
}

/** A null or empty `users` means all users. */
export function describeScramCredentials(
  credentials: ScramCredentials,
  users: readonly string[] | null,
): readonly DescribedUser[] {
  const asked = users === null || users.length === 0 ? credentials.users() : users;
  return [...new Set(asked)].map((user) => {
    const found = credentials.of(user);
    const isTwice = asked.indexOf(user) !== asked.lastIndexOf(user);
    const outcome = isTwice
      ? refused(ErrorCode.DUPLICATE_RESOURCE, `Duplicate user in the request: ${user}`)
      : found.size === 0
        ? refused(ErrorCode.RESOURCE_NOT_FOUND, `Attempt to describe a user credential that does not exist: ${user}`)
        : ACCEPTED;
    const credentialInfos = isTwice ? [] : [...found].map(([mechanism, { iterations }]) => ({ mechanism, iterations }));
    return { ...outcome, user, credentialInfos: credentialInfos.sort((a, b) => a.mechanism - b.mechanism) };
  });
}
