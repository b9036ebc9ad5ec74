/** Escapes text for a regular expression of JavaScript or RE2. Node.js 20 lacks `RegExp.escape`. */
export function escapeRegExp(text: string): string {
  return text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
}
