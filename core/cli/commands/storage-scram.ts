import type { NewMetadataRecord } from '../../controller/records/metadata-record.ts';
import type { Random } from '../../ports/random.ts';
import {
  SCRAM,
  SCRAM_ITERATIONS_MAX,
  SCRAM_ITERATIONS_MIN,
  saltedPasswordOf,
  scramCredential,
} from '../../security/scram.ts';
import { UsageError, wholeNumber } from '../../support/usage-error.ts';
import { credentialParts } from '../values/listed-properties.ts';

/** Parses `--add-scram`, an initial user of a new cluster. Messages never include the password. */
const NAMES = ['name', 'password', 'saltedpassword', 'salt', 'iterations'];
const SALT_BYTES = 16;

export function scramRecord(text: string, random: Random): NewMetadataRecord {
  const [, mechanism = '', inner = ''] = /^\s*([^=]+)=\[(.*)\]\s*$/s.exec(text) ?? [];
  const scram = SCRAM.find((each) => each.mechanism === mechanism);
  const refuse = (): UsageError =>
    new UsageError(
      `--add-scram: expected ${SCRAM.map((each) => each.mechanism).join(' or ')}=[name=NAME,password=…], optionally with iterations, salt, saltedpassword`,
    );
  if (scram === undefined) throw refuse();
  const given = partsOf(inner);
  if (given === null) throw refuse();
  const { name, password, saltedpassword: salted } = given;
  const hasOne = (password === undefined) !== (salted === undefined);
  if (!hasOne || name === undefined || name === '' || (salted !== undefined && given.salt === undefined)) {
    throw refuse();
  }
  const iterations =
    given.iterations === undefined
      ? SCRAM_ITERATIONS_MIN
      : wholeNumber('--add-scram iterations', given.iterations, SCRAM_ITERATIONS_MIN, SCRAM_ITERATIONS_MAX);
  const salt = given.salt === undefined ? random.bytes(SALT_BYTES) : Buffer.from(given.salt, 'base64');
  const key =
    salted === undefined ? saltedPasswordOf(scram, password!, salt, iterations) : Buffer.from(salted, 'base64');
  const credential = scramCredential(scram, key, salt, iterations);
  return { kind: 'userScramCredential', name, mechanism: scram.type, ...credential };
}

/** As in kafka-storage, a value may be in double quotes. */
function partsOf(text: string): Record<string, string> | null {
  const parts = credentialParts(text, NAMES);
  if (parts === null) return null;
  return Object.fromEntries(Object.entries(parts).map(([name, value]) => [name, value.replace(/^"(.*)"$/s, '$1')]));
}
