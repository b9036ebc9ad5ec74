import { type DerValue, readValue, TAG } from './der.ts';

/**
 * Formats a certificate's subject as Java does (RFC 2253), because Kafka's principal mapping rules expect that. The
 * last RDN comes first. Known attribute types use keywords, and others use the OID with a hexadecimal value.
 */
const KEYWORDS: ReadonlyMap<string, string> = new Map([
  ['2.5.4.3', 'CN'],
  ['2.5.4.7', 'L'],
  ['2.5.4.8', 'ST'],
  ['2.5.4.10', 'O'],
  ['2.5.4.11', 'OU'],
  ['2.5.4.6', 'C'],
  ['2.5.4.9', 'STREET'],
  ['0.9.2342.19200300.100.1.25', 'DC'],
  ['0.9.2342.19200300.100.1.1', 'UID'],
]);

/** Returns the subject of a DER certificate. */
export function subjectOf(certificate: Buffer): string {
  const fields = readValue(certificate).at(0).values;
  // The fields are an optional [0] version, then serial number, signature, issuer, validity and subject.
  const subject = fields[fields[0]?.tag === 0xa0 ? 5 : 4]!;
  return subject.values
    .map((set) => set.values.map(partText).join('+'))
    .reverse()
    .join(',');
}

function partText(part: DerValue): string {
  const [type, value] = [part.at(0).oid, part.at(1)];
  const keyword = KEYWORDS.get(type);
  const text = keyword === undefined ? null : textOf(value);
  return text === null ? `${keyword ?? type}=#${value.whole.toString('hex')}` : `${keyword}=${escaped(text)}`;
}

function textOf(value: DerValue): string | null {
  switch (value.tag) {
    case TAG.UTF8_STRING:
      return value.content.toString('utf8');
    case TAG.PRINTABLE_STRING:
    case TAG.IA5_STRING:
    case TAG.TELETEX_STRING:
    case TAG.GENERAL_STRING:
      return value.content.toString('latin1');
    case TAG.BMP_STRING:
      return Buffer.from(value.content).swap16().toString('utf16le');
    default:
      return null;
  }
}

/** Java escapes more than RFC 2253 requires: `=` and `#` anywhere, and every leading or trailing space. */
function escaped(text: string): string {
  return text
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^[ \r]+|(?<![ \r])[ \r]+$/g, (spaces) => spaces.replace(/[ \r]/g, '\\$&'));
}
