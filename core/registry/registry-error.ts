/** The errors of the registry, with the codes of Confluent's REST API. The first three digits are the HTTP status. */
const CODES = {
  badRequest: 400,
  forbidden: 403,
  unknownRoute: 404,
  methodNotAllowed: 405,
  conflict: 409,
  bodyTooLarge: 413,
  subjectNotFound: 40401,
  versionNotFound: 40402,
  schemaNotFound: 40403,
  subjectSoftDeleted: 40404,
  subjectNotSoftDeleted: 40405,
  versionSoftDeleted: 40406,
  versionNotSoftDeleted: 40407,
  levelNotConfigured: 40408,
  incompatibleSchema: 409,
  invalidSchema: 42201,
  invalidVersion: 42202,
  invalidLevel: 42203,
  notPermitted: 42205,
  referenceExists: 42206,
  invalidSubject: 42208,
  schemaTooLarge: 42209,
  storeFailed: 50001,
} as const;

type RegistryErrorKind = keyof typeof CODES;

export class RegistryError extends Error {
  readonly kind: RegistryErrorKind;
  /** Confluent's `error_code`. */
  readonly code: number;
  readonly status: number;

  constructor(kind: RegistryErrorKind, message: string) {
    super(message);
    this.name = 'RegistryError';
    this.kind = kind;
    this.code = CODES[kind];
    this.status = Number(String(this.code).slice(0, 3));
  }
}

/** A 4xx status, because clients retry a 5xx and hide its message. */
export function notImplemented(what: string, advice = ''): RegistryError {
  return new RegistryError('notPermitted', `mqlab's Schema Registry does not implement ${what}. ${advice}`.trim());
}
