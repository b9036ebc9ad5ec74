import { Command } from 'commander';
import { coreCommands } from '../core-commands.ts';
import { type CommandSet, commandsOf } from '../kit/command-set.ts';

/**
 * Builds the program for inspection: it prints nothing and never exits the process. With `name`, it has only that
 * command. `sets` adds the commands of other workspaces.
 */
export async function quietProgram(name?: string, sets: readonly CommandSet[] = [coreCommands]): Promise<Command> {
  const root = new Command('mqlab');
  for (const each of await commandsOf(sets, name)) root.addCommand(each);
  const quiet = (each: Command): void => {
    each.exitOverride().configureOutput({ writeErr: () => {}, writeOut: () => {} });
    for (const below of each.commands) quiet(below);
  };
  quiet(root);
  return root;
}

export function everyCommand(root: Command): Command[] {
  return root.commands.flatMap((each) => [each, ...everyCommand(each)]);
}

export interface RunHere {
  /** The error that the program would print, or null on success. */
  readonly error: Error | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The commander names of the options that the command read. */
  readonly read: ReadonlySet<string>;
}

/** Runs a command in this process, for tests. Calls must not overlap, because it captures stdout and stderr. */
export async function runHere(...args: readonly string[]): Promise<RunHere> {
  return runIn(await quietProgram(args[0]), args);
}

/** Like `runHere`, for the given program. */
export async function runIn(program: Command, args: readonly string[]): Promise<RunHere> {
  const read = new Set<string>();
  // This hook runs after the flag validation, which reads every option.
  for (const each of everyCommand(program))
    each.hook('preAction', (_, acting) => {
      if (acting === each) watchReads(each, read);
    });
  const out = { stdout: '', stderr: '' };
  const restore = (['stdout', 'stderr'] as const).map((name) => {
    const stream = process[name];
    const { write } = stream;
    stream.write = ((chunk: string | Uint8Array, ...rest: unknown[]) => {
      out[name] += typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString('latin1');
      const callback = rest.find((each) => typeof each === 'function') as (() => void) | undefined;
      callback?.();
      return true;
    }) as typeof write;
    return () => {
      stream.write = write;
    };
  });
  let error: Error | null = null;
  try {
    await program.parseAsync(['node', 'mqlab', ...args]);
  } catch (thrown) {
    error = thrown as Error;
  } finally {
    for (const each of restore) each();
  }
  return { error, ...out, read };
}

function watchReads(command: Command, read: Set<string>): void {
  const holder = command as unknown as { _optionValues: Record<string, unknown> };
  holder._optionValues = new Proxy(holder._optionValues, {
    get(values, name) {
      if (typeof name === 'string') read.add(name);
      return values[name as string];
    },
  });
}
