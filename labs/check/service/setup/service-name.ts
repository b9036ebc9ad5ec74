/** Derives the name that results give to a service from its command. */

import { resolve, win32 } from 'node:path';
import { readHeadIfAny } from '../discovery/text-file.ts';

const APPLICATION = /^[A-Za-z_][\w.]*:[A-Za-z_]\w*(\(.*\))?$/;

/** The script, module or main class if there is one, otherwise the program or the task of a build tool. */
export function serviceName(command: string | readonly string[], cwd: string): string {
  const words = (typeof command === 'string' ? command.trim().split(/\s+/) : command).flatMap((word) =>
    word.startsWith('@') ? argumentsIn(resolve(cwd, word.slice(1))) : word,
  );
  const script = words.find((word) =>
    /^([A-Za-z]:[\\/])?[^:;=]+\.(py|[cm]?[jt]s|go|rb|php|sh|ps1|java|dll)$/.test(word),
  );
  const classPath = words.findIndex((word) => /^-(cp|classpath|-class-path)$/.test(word));
  const jar = words.includes('-jar') ? words[words.indexOf('-jar') + 1] : undefined;
  const mainClass = classPath < 0 ? undefined : words.slice(classPath + 2).find((word) => !word.startsWith('-'));
  const isTask = /^(npm|pnpm|yarn|mvnw?|gradlew?|make|go|cargo|dotnet)$/.test(programName(words[0]!));
  const program = isTask ? [programName(words[0]!), ...words.slice(1, 3)].join(' ') : programName(words[0]!);
  const main = script ?? jar ?? mainClass ?? pythonModule(words);
  return main === undefined ? program : win32.basename(main);
}

/** The same on every system: `npm` for `C:\nodejs\npm.cmd`. */
function programName(word: string): string {
  return win32.basename(word).replace(/\.(exe|cmd|bat)$/i, '');
}

/** The module of an ASGI or WSGI application, as in `uvicorn orders.api:app`, or else that of `python -m`. */
function pythonModule(words: readonly string[]): string | undefined {
  const server = words.findIndex((word) => /^(uvicorn|gunicorn|hypercorn|daphne|granian)$/.test(programName(word)));
  const application = words.find((word, index) => server >= 0 && index > server && APPLICATION.test(word));
  if (application !== undefined) return application.split(':')[0];
  const python = words.findIndex((word) => /^(py|python[\d.]*)$/.test(programName(word)));
  const flag = python < 0 ? -1 : words.indexOf('-m', python);
  return flag < 0 ? undefined : words[flag + 1];
}

/** The arguments in Java's `@file`. */
function argumentsIn(path: string): string[] {
  return (
    readHeadIfAny(path)
      ?.replace(/^\s*#.*/gm, '')
      .match(/"[^"]*"|\S+/g) ?? []
  ).map((word) => word.replace(/^"|"$/g, ''));
}
