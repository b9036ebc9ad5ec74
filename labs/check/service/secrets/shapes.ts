/** Finds the secrets in a message that their form gives away, whatever they are called. */
import { named } from './classify.ts';
import { credentialsIn } from './credentials.ts';
import { isNoise, isToken, type Span, shifted, spansOf } from './words.ts';

const SHAPES = [
  // JWT and JWE
  /eyJ[\w-]{8,2048}={0,2}(\.[\w-]*={0,2}){1,3}\.[\w+/-]*=*/g,
  /-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----.*?(-----END [A-Z ]+-----|$)/gs,
  /(?<=\bBasic )(?=[a-zA-Z\d+/]{1,12}[A-Z\d])[A-Za-z\d+/]{10,}=*/g,
  // Password hashes
  /\$(2[aby]|argon2\w+|scrypt|pbkdf2[\w-]*|[56y])\$[\w$./+=,-]{20,}/g,
  // The prefixes that issuers add for secret scanners
  /\b([sr]k_(live|test)_|sk-|whsec_|gh[pousr]_|github_pat_|glpat-|xox[a-z]-|shp[a-z]{2}_|AIza|ya29\.|SG\.|hvs\.)(?=[\w-]{0,40}[A-Z\d])[\w.-]{16,}/g,
  /\bA[KS]IA[A-Z\d]{16}\b/g,
];
/** Longer than a Nano ID, a KSUID and the ids of Stripe and Firebase. */
const LONG_RUN = /[\w-]{32,}=*/g;
const SUSPECT_RUN = /[\w-]{16,}=*/g;
const BASE64_RUN = /[\w+/-]{32,}=*/g;
/** The path of a link that anyone who has it may use. */
const CAPABILITY_URL =
  /\/(web)?hooks?[./]|[/_-](reset|verify|invit[a-z]+|confirm|activate|magic|token)([_-][a-z]+)?\//i;
/** `credentialsIn` takes quadratic time. */
const PIECE = /.{1,4096}(?:\s|$)|.{1,4096}/gs;

/** The spans may overlap. */
export function declaredIn(text: string): Span[] {
  const pieces = /[\s:=]/.test(text) && !text.startsWith('arn:') ? [...text.matchAll(PIECE)] : [];
  return [
    ...SHAPES.flatMap((shape) => spansOf(text, shape)),
    ...pieces.flatMap(({ 0: piece, index }) => shifted(credentialsIn(piece, named('')), index)),
  ];
}

/** @param isSuspect Its name hints at a secret, so a shorter or hexadecimal token counts too. */
export function randomIn(text: string, isSuspect: boolean): Span[] {
  if (/^[A-Za-z\d+/]{16,}=*$/.test(text) && (isSuspect || text.length >= 32) && isMixedCase(text))
    return [[0, text.length]];
  const isPath = /:\/\/|\/[a-z]{4,}\//.test(text);
  const short = isSuspect || CAPABILITY_URL.test(text) ? spansOf(text, SUSPECT_RUN) : [];
  return [
    ...short.filter((span) => isToken(text.slice(...span))),
    ...spansOf(text, isPath ? LONG_RUN : BASE64_RUN).filter((span) => isMixedCase(text.slice(...span))),
  ];
}

/** Unlike a UUID, a hash or a name in camel case. */
function isMixedCase(text: string): boolean {
  const share = (kind: RegExp): number => (text.match(kind) ?? []).join('').length / text.length;
  return (
    share(/[a-z]/g) > 0.1 && share(/[A-Z]/g) > 0.1 && share(/[A-Z]?[a-z]{3,}|[A-Z]{8,}|\d{6,}/g) < 0.8 && isNoise(text)
  );
}
