/**
 * The subjects, versions and schemas of a registry.
 *
 * Invariants:
 * - Only `#apply` changes state, after the change is in the journal. A restart replays the same changes.
 * - Equal schemas with equal references have one id in all subjects. An id is never given to another schema.
 * - The limits on work apply only to new schemas. A stored one always loads, and is found by its original text.
 */
import { createHash } from 'node:crypto';
import { DEFAULT_LEVEL, type Level, levelProblems } from './compatibility.ts';
import type { Journal } from './journal.ts';
import { REFERENCES_MAX, SCHEMA_BYTES_MAX, STORED_BYTES_MAX, SUBJECT_CHARS_MAX, VERSIONS_MAX } from './limits.ts';
import { notImplemented, RegistryError } from './registry-error.ts';
import { type ParsedSchema, parseSchema, type SchemaType } from './schema.ts';
import { WorkBudget } from './work-budget.ts';

export interface Reference {
  /** The import path, the full name of an Avro type, or the `$ref` of a JSON Schema. */
  readonly name: string;
  readonly subject: string;
  /** -1 is the latest version. */
  readonly version: number;
}

export interface SchemaInput {
  readonly schema: string;
  /** Default: AVRO. */
  readonly schemaType?: SchemaType;
  readonly references?: readonly Reference[];
}

export interface StoredSchema {
  readonly id: number;
  /** A hash of the schema and its references, as a UUID. */
  readonly guid: string;
  readonly references: readonly Reference[];
  readonly parsed: ParsedSchema;
}

export interface SubjectVersion {
  readonly subject: string;
  readonly version: number;
  readonly schema: StoredSchema;
  readonly isDeleted: boolean;
}

type Change =
  | ({ kind: 'register'; subject: string; version: number; id: number } & SchemaInput)
  | { kind: 'delete'; subject: string; versions: readonly number[]; isPermanent: boolean }
  /** A null subject is the global setting, and a null level removes the setting. */
  | { kind: 'level'; subject: string | null; level: Level | null };

interface Candidate extends Omit<StoredSchema, 'id'> {
  /** A hash of the exact input. */
  readonly source: string;
}

export class SchemaStore {
  readonly #journal: Journal | undefined;
  readonly #schemas = new Map<number, StoredSchema>();
  readonly #ids = new Map<string, number>();
  readonly #bySource = new Map<string, Candidate>();
  /** Oldest first. */
  readonly #subjects = new Map<string, readonly SubjectVersion[]>();
  readonly #levels = new Map<string | null, Level>();
  #lastId = 0;

  constructor(journal?: Journal) {
    journal?.replay((change) => this.#apply(change as Change));
    this.#journal = journal;
  }

  schemaById(id: number): StoredSchema | undefined {
    return this.#schemas.get(id);
  }

  schemaByGuid(guid: string): StoredSchema | undefined {
    return this.#schemas.get(this.#ids.get(guid) ?? 0);
  }

  /** Every version of every subject. */
  all(withDeleted = false): SubjectVersion[] {
    return [...this.#subjects.keys()].sort().flatMap((subject) => this.#versionsOf(subject, withDeleted));
  }

  /** @throws RegistryError if the subject has no version. */
  versions(subject: string, withDeleted = false): readonly SubjectVersion[] {
    const versions = this.#versionsOf(subject, withDeleted);
    if (versions.length === 0) throw new RegistryError('subjectNotFound', `Subject '${subject}' not found.`);
    return versions;
  }

  /** @param version -1 is the latest. */
  version(subject: string, version: number, withDeleted = false): SubjectVersion {
    const versions = this.versions(subject, withDeleted);
    const found = version === -1 ? versions.at(-1) : versions.find((each) => each.version === version);
    if (found === undefined) throw new RegistryError('versionNotFound', `Version ${version} not found.`);
    return found;
  }

  /** The latest version of the subject that has this schema. */
  find(subject: string, input: SchemaInput, withDeleted = false, budget?: WorkBudget): SubjectVersion | undefined {
    const { guid } = this.#parse(input, budget);
    return this.#versionsOf(subject, withDeleted).findLast(({ schema }) => schema.guid === guid);
  }

  /** The versions whose schemas refer to `target`. */
  referrers(target: SubjectVersion, withDeleted = false): SubjectVersion[] {
    const isTarget = ({ subject, version }: Reference) => subject === target.subject && version === target.version;
    return this.all(withDeleted).filter(({ schema }) => schema.references.some(isTarget));
  }

  /** The level that was set for a subject, or globally for null. */
  configuredLevel(subject: string | null): Level | undefined {
    return this.#levels.get(subject);
  }

  level(subject: string | null, fallback: Level = DEFAULT_LEVEL): Level {
    return this.#levels.get(subject) ?? this.#levels.get(null) ?? fallback;
  }

  setLevel(subject: string | null, level: Level | null): void {
    if (subject !== null) checkSubject(subject);
    if (level !== null && !this.#levels.has(subject) && this.#levels.size >= VERSIONS_MAX) {
      throw full(`${VERSIONS_MAX} compatibility settings`);
    }
    this.#commit({ kind: 'level', subject, level });
  }

  /** Why the schema is incompatible with one version, or by default with the versions that the level names. */
  problems(subject: string, input: SchemaInput, version?: SubjectVersion): string[] {
    const earlier = version === undefined ? this.#versionsOf(subject) : [version];
    return levelProblems(this.level(subject), this.#parse(input).parsed, earlier);
  }

  /** Adds a version, unless the subject has the schema already. */
  register(subject: string, input: SchemaInput, level: Level = this.level(subject)): SubjectVersion {
    checkSubject(subject);
    const candidate = this.#parse(input);
    const earlier = this.#versionsOf(subject);
    const existing = earlier.find(({ schema }) => schema.guid === candidate.guid);
    if (existing !== undefined) return existing;
    const problems = levelProblems(level, candidate.parsed, earlier);
    if (problems.length > 0) {
      const intro = `Schema being registered is incompatible with an earlier schema for subject "${subject}"`;
      throw new RegistryError('incompatibleSchema', `${intro} (${level}). ${problems.join('. ')}`);
    }
    this.#checkRoom(candidate);
    const version = (this.#versionsOf(subject, true).at(-1)?.version ?? 0) + 1;
    const id = this.#ids.get(candidate.guid) ?? this.#lastId + 1;
    const { references, parsed } = candidate;
    this.#commit(
      { kind: 'register', subject, version, id, schemaType: parsed.type, schema: input.schema, references },
      candidate,
    );
    return this.version(subject, version);
  }

  /** Deletes versions of one subject. After a soft delete, their schemas can still be read by id. */
  delete(targets: readonly SubjectVersion[], isPermanent: boolean): void {
    const byVersion = new Map(targets.map((each) => [each.version, each]));
    const targetOf = ({ subject, version }: Omit<Reference, 'name'>): SubjectVersion | undefined =>
      subject === targets[0]!.subject ? byVersion.get(version) : undefined;
    for (const referrer of this.all(isPermanent)) {
      const target = referrer.schema.references.map(targetOf).find((each) => each !== undefined);
      if (target === undefined || targetOf(referrer) !== undefined) continue;
      const [from, to] = [referrer, target].map(({ subject, version }) => `version ${version} of '${subject}'`);
      throw new RegistryError('referenceExists', `Cannot delete ${to}, because ${from} refers to it.`);
    }
    const versions = targets.map(({ version }) => version);
    this.#commit({ kind: 'delete', subject: targets[0]!.subject, versions, isPermanent });
  }

  #versionsOf(subject: string, withDeleted = false): readonly SubjectVersion[] {
    return (this.#subjects.get(subject) ?? []).filter(({ isDeleted }) => withDeleted || !isDeleted);
  }

  #parse(
    { schema, schemaType = 'AVRO', references: given = [] }: SchemaInput,
    budget: WorkBudget = WorkBudget.forParsing(),
  ): Candidate {
    const bytes = Buffer.byteLength(schema);
    if (bytes > SCHEMA_BYTES_MAX) {
      throw new RegistryError('schemaTooLarge', `The schema has ${bytes} bytes. The limit is ${SCHEMA_BYTES_MAX}.`);
    }
    if (given.length > REFERENCES_MAX) throw tooManyReferences();
    const references = given.map((each) => ({ ...each, version: this.#referenced(each).version }));
    budget.spend(references.length, bytes);
    const source = createHash('sha256')
      .update(JSON.stringify([schemaType, schema, references]))
      .digest('hex');
    if (this.#bySource.has(source)) return this.#bySource.get(source)!;
    const texts = new Map<string, string>();
    const pending = [...references];
    for (const reference of pending) {
      if (texts.has(reference.name)) continue;
      if (texts.size === REFERENCES_MAX) throw tooManyReferences();
      const target = this.#referenced(reference).schema;
      texts.set(reference.name, target.parsed.text);
      pending.push(...target.references);
    }
    const parsed = parseSchema(schemaType, schema, texts, budget);
    const targets = references.map(({ name, subject, version }) => JSON.stringify([name, subject, version])).sort();
    const hash = createHash('sha256')
      .update([schemaType, parsed.identity, ...targets].join('\n'))
      .digest('hex');
    return { guid: hash.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5'), references, parsed, source };
  }

  #referenced({ name, subject, version }: Reference): SubjectVersion {
    try {
      return this.version(subject, version, version !== -1);
    } catch {
      const target = `version ${version} of subject '${subject}'`;
      throw new RegistryError('invalidSchema', `Invalid schema reference "${name}": ${target} does not exist.`);
    }
  }

  #checkRoom({ guid, parsed }: Candidate): void {
    let versions = 0;
    for (const each of this.#subjects.values()) versions += each.length;
    if (versions >= VERSIONS_MAX) throw full(`${VERSIONS_MAX} versions`);
    let bytes = Buffer.byteLength(parsed.text);
    for (const each of this.#schemas.values()) bytes += Buffer.byteLength(each.parsed.text);
    if (bytes > STORED_BYTES_MAX && !this.#ids.has(guid)) throw full(`${STORED_BYTES_MAX} bytes of schemas`);
  }

  #commit(change: Change, candidate?: Candidate): void {
    try {
      this.#journal?.append(change);
    } catch (error) {
      throw new RegistryError('storeFailed', `Cannot save the change: ${(error as Error).message}`);
    }
    this.#apply(change, candidate);
  }

  #apply(change: Change, candidate?: Candidate): void {
    switch (change.kind) {
      case 'register': {
        const { subject, version, id } = change;
        const schema = this.#schemas.get(id) ?? this.#load(id, change, candidate);
        this.#schemas.set(id, schema);
        this.#ids.set(schema.guid, id);
        this.#lastId = Math.max(this.#lastId, id);
        this.#subjects.set(subject, [
          ...this.#versionsOf(subject, true),
          { subject, version, schema, isDeleted: false },
        ]);
        return;
      }
      case 'delete':
        return this.#applyDelete(change.subject, change.versions, change.isPermanent);
      case 'level':
        if (change.level === null) this.#levels.delete(change.subject);
        else this.#levels.set(change.subject, change.level);
        return;
      default:
        throw new Error('unknown kind of change');
    }
  }

  #load(id: number, input: SchemaInput, given?: Candidate): StoredSchema {
    const candidate = given ?? this.#parse(input, WorkBudget.forParsing(Number.POSITIVE_INFINITY));
    const { source, ...schema } = candidate;
    this.#bySource.set(source, candidate);
    return { id, ...schema };
  }

  #applyDelete(subject: string, versions: readonly number[], isPermanent: boolean): void {
    const kept = this.#versionsOf(subject, true).flatMap((each) => {
      if (!versions.includes(each.version)) return [each];
      return isPermanent ? [] : [{ ...each, isDeleted: true }];
    });
    if (kept.length === 0) this.#subjects.delete(subject);
    else this.#subjects.set(subject, kept);
    if (kept.every(({ isDeleted }) => isDeleted)) this.#levels.delete(subject);
    const used = new Set(this.all(true).map(({ schema }) => schema));
    for (const schema of this.#schemas.values()) {
      if (used.has(schema)) continue;
      this.#schemas.delete(schema.id);
      this.#ids.delete(schema.guid);
    }
    for (const [source, { guid }] of this.#bySource) if (!this.#ids.has(guid)) this.#bySource.delete(source);
  }
}

function checkSubject(subject: string): void {
  if (subject.startsWith(':.')) throw notImplemented('schema contexts', `Use a subject without a context: ${subject}`);
  if (subject === '' || subject.length > SUBJECT_CHARS_MAX || /\p{Cc}/u.test(subject)) {
    const rule = `A subject has 1 to ${SUBJECT_CHARS_MAX} characters, and no control characters.`;
    throw new RegistryError('invalidSubject', `Invalid subject ${JSON.stringify(subject.slice(0, 80))}. ${rule}`);
  }
}

function full(limit: string): RegistryError {
  return new RegistryError('notPermitted', `The registry holds at most ${limit}. Permanently delete some subjects.`);
}

function tooManyReferences(): RegistryError {
  return new RegistryError('schemaTooLarge', `A schema may refer to at most ${REFERENCES_MAX} others.`);
}
