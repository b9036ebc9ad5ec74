import { spawnSync } from 'node:child_process';

let known: string | null | undefined;

/** Returns a version such as `librdkafka 2.0.2 (kcat 1.7.1)`, or null if kcat is not installed. */
export function kcatVersion(): string | null {
  if (known !== undefined) return known;
  const { error, stdout } = spawnSync('kcat', ['-V'], { encoding: 'utf8' });
  const match = error === undefined ? /Version (\S+) .*librdkafka (\d[\w.]*)/.exec(stdout) : null;
  known = match === null ? null : `librdkafka ${match[2]} (kcat ${match[1]})`;
  return known;
}
