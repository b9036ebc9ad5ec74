// Creates a Python virtual environment from a `requirements.txt`. MQLAB_PYTHON selects the base interpreter.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findProgram } from '../programs/start.ts';
import { buildOnce, cachePath, type Missing, runTool } from './build.ts';

const INSTALL_MS_MAX = 300_000;
const INTERPRETER = process.platform === 'win32' ? 'Scripts/python.exe' : 'bin/python';

/** On Windows, the installer puts only `py` on the PATH by default, and `python` may be a link to the Microsoft Store. */
export function basePython(): string {
  if (process.env.MQLAB_PYTHON !== undefined) return process.env.MQLAB_PYTHON;
  if (process.platform !== 'win32') return 'python3';
  return findProgram('py') === undefined ? 'python' : 'py';
}

const base = basePython();

const directoryOf = (requirements: string): string => cachePath('venv', [base, readFileSync(requirements, 'utf8')]);

/** Returns the environment's interpreter if `pythonEnvironment` has created it, and otherwise the base interpreter. */
export function existingPython(requirements: string): string {
  const python = join(directoryOf(requirements), INTERPRETER);
  return existsSync(python) ? python : base;
}

/** Returns the environment's interpreter. Its scripts, such as `pytest`, do not work: the directory is renamed. */
export async function pythonEnvironment(requirements: string): Promise<{ readonly python: string } | Missing> {
  const directory = directoryOf(requirements);
  const missing = await buildOnce(directory, async (partial) => {
    const python = join(partial, INTERPRETER);
    // Installing pip takes longer than most libraries, so the base interpreter's pip is used if possible.
    const isPipShared = await canShareBasePip();
    const pip = isPipShared ? [base, '-m', 'pip', '--python', python] : [python, '-m', 'pip'];
    const steps = [
      [base, '-m', 'venv', ...(isPipShared ? ['--without-pip'] : []), partial],
      [...pip, 'install', '--quiet', '--disable-pip-version-check', '--requirement', requirements],
    ];
    for (const [program, ...args] of steps) {
      const { code, text } = await runTool(program!, args, INSTALL_MS_MAX);
      if (code !== 0) return { missing: `${base} -m ${args[1]} failed: ${text.trim().slice(-300)}` };
    }
    return undefined;
  });
  return missing ?? { python: join(directory, INTERPRETER) };
}

/** Whether the base interpreter has a pip with the option `--python`. */
async function canShareBasePip(): Promise<boolean> {
  const { text } = await runTool(base, ['-c', 'import pip; print(pip.__version__)'], INSTALL_MS_MAX);
  return Number.parseInt(text, 10) >= 23;
}
