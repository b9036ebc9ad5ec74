/** Finds the `application.*` files and the libraries of a JVM service from its command. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, delimiter, dirname, join, relative, resolve } from 'node:path';
import { unzipSync } from 'fflate';
import { literal } from '../text/words.ts';
import { decodeText, namesIn, readTextIfAny } from './text-file.ts';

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
    const isNative = /^(node|python|ruby|go|npm|npx|deno|bun|dotnet|php)[\d.]*(\.exe)?$/.test(basename(words[0] ?? ''));
    if (isNative) return { files, libraries: '', notes };
    libraries.push(...BUILD_FILES.flatMap((name) => readTextIfAny(join(cwd, name)) ?? []));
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
  const pattern = new RegExp(`^${basename(path).split('*').map(literal).join('.*')}$`);
  const names = namesIn(dirname(path)).filter((name) => pattern.test(name) && /\.[jw]ar$/i.test(name));
  return names.map((name) => join(dirname(path), name));
}

function readJar(path: string): { files: ConfigFile[]; libraries: string[]; classPath: string[] } | undefined {
  // An executable jar starts with a shell script. Its offsets may or may not include that script.
  for (const skipsScript of [false, true]) {
    try {
      const bytes = readFileSync(path);
      const libraries: string[] = [];
      const filter = ({ name }: { name: string }): boolean => {
        // A shaded jar has no nested jars, but it keeps the Maven metadata of its libraries.
        if (/\.jar$|^META-INF\/maven\/.*\/pom\.properties$/.test(name)) libraries.push(name);
        return name === MANIFEST || CONFIG_ENTRY.test(name);
      };
      const entries = unzipSync(skipsScript ? bytes.subarray(bytes.indexOf('PK\x03\x04')) : bytes, { filter });
      if (!skipsScript && bytes[0] !== 0x50 && Object.keys(entries).length === 0) continue;
      const names = Object.keys(entries)
        .filter((name) => name !== MANIFEST)
        .sort();
      const files = [
        ...names.filter((name) => name.includes('config/')),
        ...names.filter((name) => !name.includes('config/')),
      ].map((name) => ({
        name: basename(name),
        origin: `${basename(name)} in ${basename(path)}`,
        text: decodeText(entries[name]!),
      }));
      const manifest = decodeText(entries[MANIFEST] ?? new Uint8Array()).replaceAll('\n ', '');
      return { files, libraries, classPath: /^Class-Path: (.*)/m.exec(manifest)?.[1]?.trim().split(/ +/) ?? [] };
    } catch {}
  }
  return undefined;
}
