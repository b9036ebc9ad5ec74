import { type CommandShape, type Flag, pathOf, shapeOf } from '@mqlab/core/cli/kit/flags.ts';
import { everyCommand, quietProgram } from '@mqlab/core/cli/test/run-program.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { Command } from 'commander';
import { describe, expect, test } from 'vitest';
import { allCommands } from './all-commands.ts';

/**
 * No command may accept a flag and ignore it. Each flag declares the actions that it applies to. For every command, a
 * flag without effect must be rejected by name, and a flag with an effect must be read.
 */
const all = everyCommand(await quietProgram(undefined, allCommands));
const declared = all.flatMap((each) => {
  const shape = shapeOf(each);
  const operands = each.registeredArguments.filter(({ required }) => required).map(() => 'x');
  return shape === undefined
    ? []
    : [{ path: pathOf(each).split(' ').slice(1), operands, shape, isGroup: isGroup(each) }];
});

/** This flag has no effect on its own. */
function isGroup(each: Command): boolean {
  return each.commands.length > 0 && each.name() !== 'cluster';
}

/** Use a new program, because a parsed one keeps its options. */
async function run(path: readonly string[], args: readonly string[]): Promise<unknown> {
  const program = await quietProgram(path[0], allCommands);
  return program.parseAsync(['node', 'mqlab', ...path, ...args]).then(
    () => null,
    (error: unknown) => error,
  );
}

const withValue = (each: Flag, value = 'x'): string[] => (each.required ? [each.long!, value] : [each.long!]);
const flagsOf = ({ actions = [], flags }: CommandShape): readonly Flag[] => [...actions, ...flags];

test('every command declares which flags can be combined', () => {
  const bare = all.filter((each) => each.options.length > 0 && shapeOf(each) === undefined);
  expect(bare.map(pathOf)).toEqual([]);
  expect(declared.length).toBeGreaterThan(40);
});

test('every "requires" or "conflicts with" rule of a flag names a flag that the command has', () => {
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
    /** Use an action that the flag applies to, so that there is no other error. */
    const actionFor = (each: Flag): Flag[] => {
      if (actions.includes(each) || actions.length === 0) return [];
      return [actions.find(({ long }) => each.companions.includes(long!)) ?? actions[0]!];
    };
    const refusal = async (given: readonly Flag[], ...more: string[]): Promise<string> => {
      const error = await run(path, [...operands, ...given.flatMap((each) => withValue(each)), ...more]);
      expect(error, given.map(({ long }) => long).join(' ')).toBeInstanceOf(UsageError);
      return (error as UsageError).message;
    };

    test('rejects a flag that is unsupported, repeated, in conflict with another, or given without a flag that it requires', async () => {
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
