import { type CommandShape, type Flag, pathOf, shapeOf } from '@mqlab/core/cli/kit/flags.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import { everyCommand, quietProgram } from '@mqlab/core/cli/test/run-program.ts';
import type { Command } from 'commander';
import { describe, expect, test } from 'vitest';
import { allCommands } from './all-commands.ts';

/**
 * No command takes a flag and ignores it. What goes together is declared with each flag; here every command of the program is walked:
 * what is declared as without effect is refused by its name, and what is declared to have one is looked at by the command's code.
 */
const all = everyCommand(await quietProgram(undefined, allCommands));
const declared = all.flatMap((each) => {
  const shape = shapeOf(each);
  const operands = each.registeredArguments.filter(({ required }) => required).map(() => 'x');
  return shape === undefined
    ? []
    : [{ path: pathOf(each).split(' ').slice(1), operands, shape, isGroup: isGroup(each) }];
});

/** It does nothing by itself. */
function isGroup(each: Command): boolean {
  return each.commands.length > 0 && each.name() !== 'cluster';
}

/** Of a fresh program, since a parsed one keeps what it was given. */
async function run(path: readonly string[], args: readonly string[]): Promise<unknown> {
  const program = await quietProgram(path[0], allCommands);
  return program.parseAsync(['node', 'mqlab', ...path, ...args]).then(
    () => null,
    (error: unknown) => error,
  );
}

const withValue = (each: Flag, value = 'x'): string[] => (each.required ? [each.long!, value] : [each.long!]);
const flagsOf = ({ actions = [], flags }: CommandShape): readonly Flag[] => [...actions, ...flags];

test('every command says which flags go together', () => {
  const bare = all.filter((each) => each.options.length > 0 && shapeOf(each) === undefined);
  expect(bare.map(pathOf)).toEqual([]);
  expect(declared.length).toBeGreaterThan(40);
});

test('each rule names flags that there are', () => {
  for (const { path, shape } of declared) {
    const names = new Set(flagsOf(shape).map(({ long }) => long!));
    for (const { long, companions, rivals } of flagsOf(shape))
      for (const other of [...companions, ...rivals])
        expect(names.has(other), `${path.join(' ')} ${long}: ${other}`).toBe(true);
  }
});

const acting = declared.filter((each) => !each.isGroup);

describe.each(acting.map((each) => [each.path.join(' '), each] as const))(
  'mqlab %s',
  (_, { path, operands, shape }) => {
    const flags = flagsOf(shape);
    const actions = shape.actions ?? [];
    const byName = new Map(flags.map((each) => [each.long!, each]));
    /** An action that the flag goes with, so that nothing else is wrong. */
    const actionFor = (each: Flag): Flag[] => {
      if (actions.includes(each) || actions.length === 0) return [];
      return [actions.find(({ long }) => each.companions.includes(long!)) ?? actions[0]!];
    };
    const refusal = async (given: readonly Flag[], ...more: string[]): Promise<string> => {
      const error = await run(path, [...operands, ...given.flatMap((each) => withValue(each)), ...more]);
      expect(error, given.map(({ long }) => long).join(' ')).toBeInstanceOf(UsageError);
      return (error as UsageError).message;
    };

    test('refuses each flag where it would have no effect', async () => {
      for (const each of flags) {
        if (each.refusal !== null) {
          expect(await refusal([...actionFor(each), each])).toBe(`${each.long} is not supported: ${each.refusal}`);
          continue;
        }
        const needsAction = each.companions.some((name) => actions.some(({ long }) => long === name));
        for (const action of needsAction ? actions : []) {
          if (each.companions.includes(action.long!)) continue;
          expect(await refusal([action, each])).toContain(
            `${each.long} requires ${each.companions.join(' or ')} and cannot be used with ${action.long}`,
          );
        }
        if (each.companions.length > 0 && !needsAction)
          expect(await refusal([...actionFor(each), each])).toContain(
            `${each.long} requires ${each.companions.join(' or ')}`,
          );
        for (const name of each.rivals) {
          const rival = byName.get(name)!;
          const shared = actions.filter((action) =>
            [each, rival].every(({ companions }) => companions.length === 0 || companions.includes(action.long!)),
          );
          const needed = [each, rival].flatMap(({ companions }) =>
            companions
              .filter((other) => !actions.some(({ long }) => long === other))
              .slice(0, 1)
              .map((other) => byName.get(other)!),
          );
          const given = new Set([...(shared.length > 0 ? [shared[0]!] : actions.slice(0, 1)), ...needed, each, rival]);
          expect(await refusal([...given])).toMatch(/cannot be used with|requires/);
        }
        if (each.required && !each.isList && !each.variadic)
          expect(await refusal([...actionFor(each), each], each.long!, 'y')).toContain(
            `${each.long} is given twice, with x and y`,
          );
      }
    });
  },
);
