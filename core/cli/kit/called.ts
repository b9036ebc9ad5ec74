/** Formats a command the way this program was invoked (with or without npx), so that the user can copy it. */
export function called(command: string): string {
  // An npm script has mqlab on its PATH, and the user's shell does not. `npm start` names the launcher's file.
  const script = process.env.npm_lifecycle_script ?? '';
  const isByNpm = process.env.npm_command === 'exec' || /^mqlab\b|\/mqlab\.js\b/.test(script);
  return `${isByNpm ? 'npx mqlab' : 'mqlab'} ${command}`;
}
