/** The size limits of the registry. `core/docs/schema-registry.md` lists them. */
export const SCHEMA_BYTES_MAX = 1024 * 1024;
/** A schema grows when it is escaped as a JSON string. */
export const BODY_BYTES_MAX = 4 * SCHEMA_BYTES_MAX;
/** Of all schemas together. */
export const STORED_BYTES_MAX = 64 * 1024 * 1024;
/** Of all subjects together, including soft-deleted versions. It also limits the subjects that have a setting. */
export const VERSIONS_MAX = 10_000;
/** Of one schema, including the references of its references. */
export const REFERENCES_MAX = 200;
export const SUBJECT_CHARS_MAX = 512;
export const CONNECTIONS_MAX = 256;
/** The work of parsing one schema with its references, or of comparing it with all earlier versions. */
export const STEPS_MAX = 2_000_000;
/** Of JSON values, and of Avro types with their references inlined. */
export const DEPTH_MAX = 500;
/** Of one response. */
export const PROBLEMS_MAX = 20;
