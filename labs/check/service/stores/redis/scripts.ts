/** What the source of a Lua script says about its commands, and how Redis runs a script that must not write. */
import { createHash } from 'node:crypto';

export const SCRIPT = /^(EVAL|EVALSHA|FCALL)(_RO)?\b/;
const CALL = /\b(?:redis|server)\s*(?:\.\s*p?call\b(?:\s*\(\s*(["'])([\w.]+)\1\s*[,)])?|(?!\s*\.))/g;
const SCRIPTS_MAX = 1000;
const SOURCE_CHARACTERS_MAX = 64 * 1024;
/** What Redis says at a write in a read-only call, and to a script that declares writes. */
const WRITE_REFUSED =
  /-ERR (?:Write commands are not allowed from read-only scripts|Can not execute a script with write flag using \*_ro command)\./g;
/** Before Redis 7.0. */
const NO_READ_ONLY_CALLS = /^-ERR unknown command/;

/** By SHA-1, which names the same script on every connection and server. */
const known = new Map<string, { readonly source?: string; readonly commands: readonly string[] | undefined }>();

/** Remembers a script, and returns its commands. Undefined if it computes one, or declares flags. */
export function commandsOfSource(source: string): readonly string[] | undefined {
  const names = [...source.matchAll(CALL)].map(([, , name]) => name?.toUpperCase());
  const commands = !source.startsWith('#!') && names.every((name) => name !== undefined) ? names : undefined;
  if (known.size < SCRIPTS_MAX)
    known.set(createHash('sha1').update(source).digest('hex'), {
      commands,
      ...(source.length <= SOURCE_CHARACTERS_MAX && { source }),
    });
  return commands;
}

/** The commands that a call of a script can run, if they are known. */
export function commandsOfCall(command: string, script = ''): readonly string[] | undefined {
  if (command === 'EVAL') return commandsOfSource(script);
  return command === 'EVALSHA' ? known.get(script.toLowerCase())?.commands : undefined;
}

export function sourceOfCall(command: string, script: string): string | undefined {
  return command === 'EVAL' ? script : known.get(script.toLowerCase())?.source;
}

/** The same call as `EVAL_RO`, `EVALSHA_RO` or `FCALL_RO`. Redis then runs the script up to its first write. */
export function asReadOnly(request: Buffer): Buffer {
  const [head, count, name] = /^(\*\d+)\r\n\$\d+\r\n(\w+)\r\n/.exec(request.toString('latin1', 0, 40))!;
  return Buffer.concat([
    Buffer.from(`${count}\r\n$${name!.length + 3}\r\n${name}_RO\r\n`),
    request.subarray(head.length),
  ]);
}

/** The reply to such a call, or to its EXEC, with `message` as the reason why a write failed. */
export function withReason(reply: Buffer, message: string): Buffer {
  const text = reply.toString('latin1');
  const replaced = text.replace(WRITE_REFUSED, `-${message}`);
  return Buffer.from(NO_READ_ONLY_CALLS.test(text) ? `-${message}\r\n` : replaced, 'latin1');
}
