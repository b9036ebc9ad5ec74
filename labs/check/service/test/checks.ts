import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { TestContext } from 'vitest';
import type { ServiceCheck } from '../options.ts';

export const SERVICE = fileURLToPath(new URL('./service.ts', import.meta.url));

/** An environment without the machine's variables. Without the cache, the CLI would compile all its sources again. */
export const BARE_ENV: NodeJS.ProcessEnv = { NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE };

export function directoryFor({ onTestFinished }: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-check-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** A temporary directory with these files, by relative path. */
export function directoryWith(context: TestContext, files: Readonly<Record<string, string>>): string {
  const directory = directoryFor(context);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return directory;
}

/** Options for `service.ts` with these behaviors. With `http`, its effects are requests. */
export function optionsFor(context: TestContext, behaviors: string, more: Partial<ServiceCheck> = {}): ServiceCheck {
  const cwd = directoryFor(context);
  const file = join(cwd, 'effects');
  const names = behaviors.split(' ');
  const effects = names.includes('http')
    ? { effectsHttp: true, env: { URL: '{http}' } }
    : { effects: () => (existsSync(file) ? readFileSync(file, 'utf8') : '') };
  return {
    command: [process.execPath, SERVICE, ...names],
    cwd,
    isolate: 'auto',
    topic: 'orders',
    stuckTimeout: 8,
    outage: 2,
    ...effects,
    ...more,
  };
}
