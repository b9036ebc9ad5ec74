/** Quotes text for the commands that mqlab prints or runs. */

/** `windows` is PowerShell. Its commands also work in the Command Prompt, unless they have single quotes. */
type Shell = 'posix' | 'windows';

/** PowerShell also takes typographic quotation marks for quotes. */
const WINDOWS_DOUBLE_QUOTABLE = /^[^"$`“”„\r\n]*(?<!\\)$/;
const WINDOWS_SINGLE_QUOTE = /['‘’‚‛]/g;

/** The shell into which the user will paste a command. Git Bash sets `SHELL`. */
function userShell(): Shell {
  return globalThis.process?.platform === 'win32' && process.env.SHELL === undefined ? 'windows' : 'posix';
}

/** Quotes text for the user's shell, if it needs quoting. */
export function shellWord(text: string): string {
  return wordFor(userShell(), text);
}

/** Always quotes text, for the user's shell. */
export function shellQuoted(text: string): string {
  return quotedFor(userShell(), text);
}

/** For a command that needs a POSIX shell anyway. */
export function posixWord(text: string): string {
  return wordFor('posix', text);
}

/** For a command that Node.js runs with `shell: true`. On Windows that is cmd.exe, and the text must be a path. */
export function systemShellWord(text: string): string {
  return process.platform === 'win32' ? `"${text}"` : posixWord(text);
}

export function wordFor(shell: Shell, text: string): string {
  // PowerShell makes an array at a comma, and splits a word that starts with one hyphen at a period or colon.
  const isPlain = shell === 'posix' ? /^[\w.,:/=@%-]+$/ : /^(?!@|-\w.*[.:])[\w.:/\\=@%-]+$/;
  return isPlain.test(text) ? text : quotedFor(shell, text);
}

function quotedFor(shell: Shell, text: string): string {
  if (shell === 'posix') return `'${text.replaceAll("'", "'\\''")}'`;
  return WINDOWS_DOUBLE_QUOTABLE.test(text) ? `"${text}"` : `'${text.replace(WINDOWS_SINGLE_QUOTE, '$&$&')}'`;
}
