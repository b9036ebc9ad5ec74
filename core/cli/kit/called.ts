/** Formats a command the way this program was invoked (with or without npx), so that the user can copy it. */
export function called(command: string): string {
  return `${process.env.npm_command === 'exec' ? 'npx mqlab' : 'mqlab'} ${command}`;
}
