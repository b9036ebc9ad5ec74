/**
 * The routes of Apicurio Registry's API that its serdes use, in versions 2 and 3. They do not speak Confluent's API.
 *
 * An artifact of the default group is the subject of the same name, and any other is the subject `GROUP.ARTIFACT`. The
 * content id and the global id are both the schema id. As in Apicurio, compatibility is checked only if it was set.
 */
import { isJsonObject, type JsonObject } from '../json-values.ts';
import { builtInSource } from '../protobuf/built-in-source.ts';
import { importNames } from '../protobuf/parse.ts';
import { notImplemented, RegistryError } from '../registry-error.ts';
import type { SchemaType } from '../schema.ts';
import type { Reference, SchemaInput, StoredSchema, SubjectVersion } from '../store.ts';
import { WorkBudget } from '../work-budget.ts';
import {
  type Handler,
  isSet,
  jsonBody,
  objectsField,
  type Request,
  type Routes,
  SchemaText,
  schemaNotFound,
  schemaTypeOf,
  schemaWithId,
  stringField,
  versionNumber,
} from './route.ts';

const DEFAULT_GROUP = 'default';
/** Apicurio's deserializer needs a reference for each import, also for those that Confluent's clients leave out. */
const BUILT_IN = '/groups/mqlab-built-in/artifacts/*/versions/1';

const builtIn = (name: string): string => builtInSource(name) ?? schemaNotFound(`${name} is not a built-in import.`);
const builtInContent: Handler = (_, name) => new SchemaText(builtIn(name));

const contentById: Handler = (request, id) => contentOf(request, schemaWithId(request, id));
const referencesById: Handler = (request, id) => referencesOf(schemaWithId(request, id));
const content: Handler = (request, ...path) => contentOf(request, versionAt(request, ...path).schema);
const metadata: Handler = (request, ...path) => metadataOf(versionAt(request, ...path));

const SHARED: Routes = {
  [`GET ${BUILT_IN}/references`]: (_, name) => importNames(builtIn(name)).map(builtInReference),
  'GET /ids/contentIds/*': contentById,
  'GET /ids/globalIds/*': contentById,
  'GET /ids/contentIds/*/references': referencesById,
  'GET /ids/globalIds/*/references': referencesById,
  'GET /groups/*/artifacts/*/versions/*/references': (request, ...path) =>
    referencesOf(versionAt(request, ...path).schema),
};

export const APICURIO_V3_ROUTES: Routes = {
  ...SHARED,
  [`GET ${BUILT_IN}/content`]: builtInContent,
  'GET /groups/*/artifacts/*/versions/*': metadata,
  'GET /groups/*/artifacts/*/versions/*/content': content,
  'POST /groups/*/artifacts': (request, group) => {
    const body = jsonBody(request);
    const first = isJsonObject(body.firstVersion) ? body.firstVersion : {};
    const input = schemaInput(isJsonObject(first.content) ? first.content : {}, body.artifactType);
    const version = create(request, subjectOf(group, stringField(body, 'artifactId')), input, first.version);
    return { artifact: version, version };
  },
  'POST /search/versions': (request) => {
    const subject = subjectOf(request.query.get('groupId'), request.query.get('artifactId') ?? '');
    const versions = withContent(request, subject, request.body).map(metadataOf);
    return { count: versions.length, versions };
  },
};

export const APICURIO_V2_ROUTES: Routes = {
  ...SHARED,
  [`GET ${BUILT_IN}`]: builtInContent,
  'GET /groups/*/artifacts/*': content,
  'GET /groups/*/artifacts/*/meta': metadata,
  'GET /groups/*/artifacts/*/versions/*': content,
  'GET /groups/*/artifacts/*/versions/*/meta': metadata,
  'POST /groups/*/artifacts': (request, group) => {
    const header = (name: string): string | undefined => request.headers[`x-registry-${name}`]?.toString();
    const input = schemaInput(bodyOfV2(request), header('artifacttype'));
    return create(request, subjectOf(group, header('artifactid') ?? ''), input, header('version'));
  },
  'POST /groups/*/artifacts/*/meta': (request, group, artifact) => {
    const [found] = withContent(request, subjectOf(group, artifact), stringField(bodyOfV2(request), 'content'));
    return metadataOf(found ?? schemaNotFound(`No version of '${artifact}' has this content.`));
  },
};

function subjectOf(group: unknown, artifact: string): string {
  return !group || group === DEFAULT_GROUP ? artifact : `${group}.${artifact}`;
}

function versionAt({ store }: Request, ...[group, artifact, version = 'latest']: string[]): SubjectVersion {
  return store.version(subjectOf(group, artifact!), versionNumber(version.replace(/^branch=/, '')));
}

/** The body is the schema itself, or an object with the schema and its references. */
function bodyOfV2(request: Request): JsonObject {
  return request.headers['content-type']?.includes('extended') ? jsonBody(request) : { content: request.body };
}

function schemaInput(content: JsonObject, type: unknown): SchemaInput {
  const references = objectsField(content, 'references').map(
    (each): Reference => ({
      name: stringField(each, 'name'),
      subject: subjectOf(each.groupId, stringField(each, 'artifactId')),
      version: versionNumber(each.version ?? 'latest'),
    }),
  );
  return { schema: stringField(content, 'content'), schemaType: schemaTypeOf(type), references };
}

function create(request: Request, subject: string, input: SchemaInput, version: unknown): JsonObject {
  const { store, query } = request;
  const versions = store.all().filter((each) => each.subject === subject);
  if (versions.length > 0 && (query.get('ifExists') ?? 'FAIL') === 'FAIL') {
    throw new RegistryError('conflict', `The artifact '${subject}' already exists.`);
  }
  const expected = store.find(subject, input)?.version ?? (versions.at(-1)?.version ?? 0) + 1;
  if (version && String(version) !== String(expected)) {
    throw notImplemented('custom version names', `This schema would be version ${expected}, not ${version}.`);
  }
  return metadataOf(store.register(subject, input, store.level(subject, 'NONE')));
}

/** A search has no references and may have no type, so each version lends its own. Newest first. */
function withContent({ store }: Request, subject: string, schema: string): SubjectVersion[] {
  const budget = WorkBudget.forParsing();
  const found = new Map<string, SubjectVersion | undefined>();
  const matches = (each: SubjectVersion, schemaType: SchemaType): boolean => {
    const { references } = each.schema;
    const key = JSON.stringify([schemaType, references]);
    try {
      if (!found.has(key)) found.set(key, store.find(subject, { schema, schemaType, references }, false, budget));
    } catch (error) {
      if (error instanceof RegistryError && error.kind === 'schemaTooLarge') throw error;
      found.set(key, undefined);
    }
    return found.get(key) === each;
  };
  return store
    .all()
    .filter((each) => each.subject === subject && matches(each, each.schema.parsed.type))
    .reverse();
}

function contentOf(request: Request, { parsed, references }: StoredSchema): SchemaText {
  const isDereferenced = request.query.get('references') === 'DEREFERENCE' || isSet(request, 'dereference');
  if (!isDereferenced || references.length === 0) return new SchemaText(parsed.text);
  if (parsed.type !== 'AVRO') throw notImplemented(`dereferencing for ${parsed.type} schemas`);
  return new SchemaText(JSON.stringify(parsed.inlined));
}

function referencesOf({ references, parsed }: StoredSchema): JsonObject[] {
  const imports = parsed.type === 'PROTOBUF' ? parsed.file.imports : [];
  const unlisted = imports.filter((name) => !references.some((each) => each.name === name) && builtInSource(name));
  const listed = references.map(({ name, subject, version }) => ({
    name,
    groupId: DEFAULT_GROUP,
    artifactId: subject,
    version: String(version),
  }));
  return [...listed, ...unlisted.map(builtInReference)];
}

function builtInReference(name: string): JsonObject {
  return { name, groupId: 'mqlab-built-in', artifactId: name, version: '1' };
}

/** Version 2 calls the artifact `id` and its type `type`. */
function metadataOf({ subject, version, schema }: SubjectVersion): JsonObject {
  return {
    groupId: DEFAULT_GROUP,
    artifactId: subject,
    id: subject,
    artifactType: schema.parsed.type,
    type: schema.parsed.type,
    version: String(version),
    globalId: schema.id,
    contentId: schema.id,
    state: 'ENABLED',
  };
}
