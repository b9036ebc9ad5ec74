/** Finds the `application.*` files and the libraries of a JVM service from its command. */

import { existsSync, statSync } from 'node:fs';
import { basename, delimiter, dirname, join, relative, resolve } from 'node:path';
import { checkValues, FileLimitError } from '@mqlab/core/ports/real/file-limits.ts';
import { type OpenFile, withUserFile } from '@mqlab/core/ports/real/user-files.ts';
import { escapeRegExp } from '@mqlab/core/support/regexp.ts';
import { decodeLossily, EncodingError } from '@mqlab/core/support/text-encoding.ts';
import { decodeConfig, namesIn, readHeadIfAny, readTextIfAny, uninspected, withLineFeeds } from './text-file.ts';
import { entriesOf } from './zip.ts';

export interface ConfigFile {
  /** Such as `application-dev.yml`. */
  readonly name: string;
  /** Such as `application-dev.yml in app.jar`. */
  readonly origin: string;
  readonly text: string;
}

interface ClassPath {
  /** The file that takes precedence is first. */
  readonly files: readonly ConfigFile[];
  /** The names of jars, and the text of build files. */
  readonly libraries: string;
  readonly notes: readonly string[];
}

interface Jar {
  readonly files: readonly ConfigFile[];
  readonly libraries: readonly string[];
  readonly classPath: readonly string[];
}

const CONFIG_NAME = /^application(-.+)?\.(properties|ya?ml)$/;
const CONFIG_ENTRY = /^((BOOT|WEB)-INF\/classes\/)?(config\/)?application(-[^/]+)?\.(properties|ya?ml)$/;
const MANIFEST = 'META-INF/MANIFEST.MF';
const BUILD_FILES = ['pom.xml', 'build.gradle', 'build.gradle.kts'];
/** The jar of a library has a version in its name. So may the application's, which is usually first. */
const OPENED_JARS_MAX = 8;

export function classPathOf(words: readonly string[], cwd: string, classPathVariable = ''): ClassPath {
  const after = (flag: RegExp): string[] => words.filter((_, index) => flag.test(words[index - 1] ?? ''));
  const listed = [
    ...after(/^(-cp|-classpath|--class-path)$/),
    ...words.flatMap((word) => /^--class-path=(.*)/.exec(word)?.[1] ?? []),
  ];
  const isJava = words.some((word) => /(^|[\\/])java(\.exe)?$/.test(word));
  const jars = after(/^-jar$/);
  const entries = [
    ...jars,
    ...(listed.length === 0 && isJava && jars.length === 0 ? [classPathVariable] : listed).flatMap((each) =>
      each.split(delimiter),
    ),
  ]
    .filter(Boolean)
    .flatMap((entry) => expand(resolve(cwd, entry)));
  const files: ConfigFile[] = [];
  const libraries: string[] = [];
  const notes: string[] = [];
  // A build tool or a script starts the service from its project.
  if (entries.length === 0) {
    entries.push(join(cwd, 'src/main/resources'));
    const isNative = /^(node|py|python|ruby|go|npm|npx|deno|bun|dotnet|php)[\d.]*(\.exe|\.cmd)?$/.test(
      basename(words[0] ?? ''),
    );
    if (isNative) return { files, libraries: '', notes };
    libraries.push(...BUILD_FILES.flatMap((name) => readHeadIfAny(join(cwd, name)) ?? []));
  }
  const all = new Set(entries);
  let opened = 0;
  for (const entry of all) {
    libraries.push(basename(entry));
    if (!existsSync(entry)) continue;
    if (statSync(entry).isDirectory()) files.push(...filesIn(join(entry, 'config'), cwd), ...filesIn(entry, cwd));
    else if (opened++ < OPENED_JARS_MAX || !/-\d/.test(basename(entry))) {
      const jar = readJar(entry);
      if (jar === undefined) notes.push(`${basename(entry)} is not a readable jar, so its settings are unknown.`);
      files.push(...(jar?.files ?? []));
      libraries.push(...(jar?.libraries ?? []));
      const siblings = basename(entry) === 'quarkus-run.jar' ? ['app/*', 'lib/main/*'] : (jar?.classPath ?? []);
      for (const each of siblings) for (const path of expand(resolve(dirname(entry), each))) all.add(path);
    }
  }
  return { files, libraries: libraries.join('\n'), notes };
}

/** A `.properties` file takes precedence over YAML. */
export function filesIn(directory: string, cwd: string): ConfigFile[] {
  return namesIn(directory)
    .filter((name) => CONFIG_NAME.test(name))
    .flatMap((name) => fileAt(join(directory, name), cwd));
}

export function fileAt(path: string, cwd: string): ConfigFile[] {
  const text = readTextIfAny(path);
  return text === undefined ? [] : [{ name: basename(path), origin: relative(cwd, path), text }];
}

/** Java's `lib/*`, and a shell pattern such as `target/*.jar`. */
function expand(path: string): string[] {
  if (!basename(path).includes('*')) return [path];
  const pattern = new RegExp(`^${basename(path).split('*').map(escapeRegExp).join('.*')}$`);
  const names = namesIn(dirname(path)).filter((name) => pattern.test(name) && /\.[jw]ar$/i.test(name));
  return names.map((name) => join(dirname(path), name));
}

function readJar(path: string): Jar | undefined {
  try {
    return withUserFile(path, (file) => contentOf(file, basename(path)));
  } catch (error) {
    if (error instanceof FileLimitError || error instanceof EncodingError) throw uninspected(error);
    return undefined;
  }
}

function contentOf(file: OpenFile, jar: string): Jar {
  const libraries: string[] = [];
  const configs = new Map<string, ConfigFile>();
  let manifest = '';
  for (const { name, read } of entriesOf(file)) {
    // A shaded jar has no nested jars, but it keeps the Maven metadata of its libraries.
    if (/\.jar$|^META-INF\/maven\/.*\/pom\.properties$/.test(name)) libraries.push(name);
    else if (name === MANIFEST)
      manifest = withLineFeeds(decodeLossily(read(`${name} in ${jar}`, 'source'))).replaceAll('\n ', '');
    else if (CONFIG_ENTRY.test(name)) {
      const origin = `${basename(name)} in ${jar}`;
      const text = withLineFeeds(decodeConfig(`${jar}!/${name}`, read(origin, 'settings')));
      checkValues(origin, text, 'settings');
      configs.set(name, { name: basename(name), origin, text });
    }
  }
  const names = [...configs.keys()].sort();
  const files = [
    ...names.filter((name) => name.includes('config/')),
    ...names.filter((name) => !name.includes('config/')),
  ].map((name) => configs.get(name)!);
  return { files, libraries, classPath: /^Class-Path: (.*)/m.exec(manifest)?.[1]?.trim().split(/ +/) ?? [] };
}
