import { createInterface } from 'node:readline/promises';

/** Asks on stderr, and reads the answer from stdin. Anything but "y" or "yes" is a no, as are Ctrl-C and Ctrl-D. */
export async function confirmed(prompt: string): Promise<boolean> {
  const reader = createInterface({ input: process.stdin, output: process.stderr });
  const closed = new Promise<string>((resolve) => reader.once('close', () => resolve('')));
  const answer = await Promise.race([reader.question(prompt).catch(() => ''), closed]);
  reader.close();
  return /^y(es)?$/i.test(answer.trim());
}
