// No test here starts a service or opens a connection.
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { previewGate } from '../rig/real/gate.ts';
import { settingsOf } from '../setup/settings.ts';
import { directoryWith } from '../test/checks.ts';
import { Connections } from './connections.ts';

const NOBODY = 65_534;

/** Root can read everything. */
function unprivileged<T>(work: () => T): T {
  if (process.geteuid!() !== 0) return work();
  process.seteuid!(NOBODY);
  try {
    return work();
  } finally {
    process.seteuid!(0);
  }
}

test.runIf(process.platform === 'linux').for([
  ['.env', 'app'],
  ['application.yml', 'app'],
  ['app.toml', 'app app.toml'],
  ['rules.json', 'app rules.json'],
] as const)('an unreadable %s stops the check of "%s"', ([name, command], context) => {
  const cwd = directoryWith(context, { [name]: '' });
  chmodSync(cwd, 0o755);
  chmodSync(join(cwd, name), 0);
  const gate = () => previewGate(settingsOf({ cwd, command }, false), {});
  expect(() => unprivileged(gate)).toThrow(`${name}: permission denied.\nThe service was not started`);
});

test.runIf(process.platform === 'linux')("the connections of another user's process count as hidden", () => {
  expect(new Connections(process.pid).isHidden()).toBe(false);
  expect(unprivileged(() => new Connections(1).isHidden())).toBe(true);
});
