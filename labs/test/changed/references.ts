/**
 * Finds the files that a source file can use. Imports are not enough, because tests also start programs and read data.
 * So every string that is the path of a file or directory counts, whatever the code does with it.
 */
import { posix } from 'node:path';

export interface Reference {
  readonly path: string;
  /** Set if a table of commands loads the file only for this command. */
  readonly command?: string;
}

interface References {
  readonly files: readonly Reference[];
  /** The directories above it in which it may look for data. Each ends with a slash. */
  readonly around: readonly string[];
  /** The other directories that it names. It may compute the name of any file there. */
  readonly directories: readonly string[];
  /** It may list these, and use everything below them. */
  readonly listed: readonly string[];
  /** The words that may be the name of a command. */
  readonly words: ReadonlySet<string>;
}

export interface Tree {
  readonly files: ReadonlySet<string>;
  readonly directories: ReadonlySet<string>;
}

const NOT_RUN = /^\s*(?:\/\/|\/\*\*|\* ).*|^(?:import|export) type [^;=]*;/gm;
/** A whole string, or the start of a template. */
const PATH = /['"`]([\w@./-]+)(['"`]|\$\{|\*)/g;
const COMMAND = /'?([\w-]+)'?: async \(\) =>[^;]*?import\('([^']+)'\)/g;
/** `labs` passes these modules to the command `bench`, which cannot import them. */
const FOR_BENCH = ['./write-reports.ts', './bench-sim.ts'];
/** The start of a command line, or an item of a list that is not the value of a flag. */
const WORD = /['"`](?:mqlab )?([a-z][a-z-]*) |(?<!'--[\w-]+')[[(,=]\s*['"`]([a-z][a-z-]*)['"`]/g;

export function referencesOf(path: string, source: string, tree: Tree): References {
  const text = source.replace(NOT_RUN, '');
  const own = posix.dirname(path);
  const isTable = /\bCommandSet\b/.test(text);
  const commands = new Map(isTable ? [...text.matchAll(COMMAND)].map(([, name, file]) => [file, name]) : []);
  if (isTable) for (const file of FOR_BENCH) commands.set(file, 'bench');
  const knowsItsPlace = /import\.meta|__dirname/.test(text);
  const files: Reference[] = [];
  const named: string[] = [];
  for (const [, literal, end] of text.matchAll(PATH)) {
    const name = /['"`]/.test(end!) ? literal! : literal!.replace(/[^/]*$/, '');
    for (const target of candidatesOf(name, own, knowsItsPlace)) {
      if (tree.files.has(target)) files.push({ path: target, command: commands.get(name) });
      else if (tree.directories.has(target)) named.push(`${target}/`);
    }
  }
  if (/from 'mqlab'|require\('mqlab'\)/.test(text)) files.push({ path: 'labs/package/index.ts' });
  if (knowsItsPlace && tree.directories.has(own)) named.push(`${own}/`);
  const directories = named.filter((directory) => !path.startsWith(directory));
  return {
    files,
    around: named.filter((directory) => path.startsWith(directory)),
    directories,
    listed: /\b(?:readdir|glob|cp)(?:Sync)?\(/.test(text) ? directories : [],
    words: new Set([...text.matchAll(WORD)].map(([, first, item]) => (first ?? item)!)),
  };
}

/** A path is relative to the file or to the repository. */
function candidatesOf(name: string, own: string, knowsItsPlace: boolean): string[] {
  if (name === '' || name.startsWith('/')) return [];
  const [, workspace, rest = ''] = /^@mqlab\/(\w+)(\/.*)?$/.exec(name) ?? [];
  if (workspace !== undefined) return [`${workspace}${rest}`.replace(/\/$/, '')];
  const isPath = /\w[./]\w/.test(name);
  return [...(knowsItsPlace || isPath ? [posix.join(own, name)] : []), ...(isPath ? [name] : [])].map((each) =>
    each.replace(/\/$/, ''),
  );
}
