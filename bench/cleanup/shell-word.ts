/** Quotes text for a POSIX shell, if it needs quoting. */
export function shellWord(text: string): string {
  return /^[\w.,:/=@-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
