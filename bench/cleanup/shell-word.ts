/** Quotes text for a POSIX shell, if it needs quoting. */
export function shellWord(text: string): string {
  return /^[\w.,:/=@%-]+$/.test(text) ? text : shellQuoted(text);
}

/** Puts text in single quotes for a POSIX shell. */
export function shellQuoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}
