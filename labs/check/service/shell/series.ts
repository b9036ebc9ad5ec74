/** Runs a command for many ids in one shell, whose subshells start much faster than a child of mqlab does. */
import { type FilledCommand, fillCommand } from './fill-command.ts';

/** Linux limits one argument to 128 KiB. */
const SCRIPT_BYTES_MAX = 60_000;

const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/** The script has the first ids that fit. It prints one character for each success, and exits at the first failure. */
export function seriesOf(
  template: string,
  addresses: Readonly<Record<string, string>>,
  ids: readonly string[],
): FilledCommand {
  const lines: string[] = [];
  const env: Record<string, string> = {};
  let bytes = 0;
  for (const [at, id] of ids.entries()) {
    const filled = fillCommand(template, addresses, id);
    // A value stays in the environment, so it is neither parsed nor shown in the list of processes.
    const exports = Object.keys(filled.env).map((name) => `export ${name}="$${name}_${at}"; `);
    const line = `(${exports.join('')}eval ${quoted(filled.command)}) >/dev/null || exit; echo`;
    bytes += Buffer.byteLength(line + Object.values(filled.env).join());
    if (at > 0 && bytes > SCRIPT_BYTES_MAX) break;
    lines.push(line);
    for (const [name, value] of Object.entries(filled.env)) env[`${name}_${at}`] = value;
  }
  return { command: lines.join('\n'), env };
}
