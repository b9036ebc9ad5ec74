/** Formats a command the way this program was invoked (with or without npx), so that the user can copy it. */
export function called(command: string): string {
  // An npm script such as `npm start` has mqlab on its PATH, and the user's shell does not.
  const isByNpm = process.env.npm_command === 'exec' || /^mqlab\b/.test(process.env.npm_lifecycle_script ?? '');
  return `${isByNpm ? 'npx mqlab' : 'mqlab'} ${command}`;
}
