import { Command, Option } from 'commander';
import { UsageError } from '../../support/usage-error.ts';
import { withVersion } from './version.ts';

/**
 * Declarative flags, with rules for which flags can be combined.
 *
 * Invariant: a flag that would have no effect is rejected before the command runs. Commands validate only values.
 * `flags.test.ts` tries every invalid combination of every command.
 */
export class Flag extends Option {
  /** This flag requires one of these flags. */
  companions: readonly string[] = [];
  /** This flag cannot be used with any of these flags. */
  rivals: readonly string[] = [];
  /** Alternative names. */
  aliases: readonly string[] = [];
  /** A hint that is appended to the error when the flag is rejected. */
  advice = '';
  /** Set for a flag of Kafka's script that is not supported: the reason. */
  refusal: string | null = null;
  isList = false;

  with(...flags: string[]): this {
    this.companions = [...this.companions, ...flags];
    return this;
  }

  not(...flags: string[]): this {
    this.rivals = [...this.rivals, ...flags];
    return this;
  }

  /** Adds current or former names from Kafka's scripts. They are accepted but not listed in the help. */
  also(...flags: string[]): this {
    this.aliases = [...this.aliases, ...flags];
    return this;
  }

  /** Makes the flag repeatable. Values are collected in order. */
  many(): this {
    this.isList = true;
    return this.argParser((value: string, before: readonly string[] | undefined) => [...(before ?? []), value]);
  }

  orElse(advice: string): this {
    this.advice = advice;
    return this;
  }
}

export function flag(flags: string, about: string): Flag {
  return new Flag(flags, about);
}

/** Declares a flag of Kafka's script that is not supported, with the reason. */
export function refused(flags: string, why: string): Flag {
  const made = new Flag(flags, why).hideHelp();
  made.refusal = why;
  return made;
}

export interface CommandShape {
  readonly name: string;
  readonly about: string;
  /** Shell command lines that are shown at the end of the help. */
  readonly examples?: readonly string[];
  /** Exactly one of these flags must be given. */
  readonly actions?: readonly Flag[];
  readonly flags: readonly Flag[];
}

/** The declaration of each command, for `shapeOf`. */
const shapes = new WeakMap<Command, CommandShape>();
/** Every value given for each flag, by long name. Commander keeps only the last one. */
type Given = ReadonlyMap<string, readonly unknown[]>;
const given = new WeakMap<Command, Given>();

export function shapeOf(command: Command): CommandShape | undefined {
  return shapes.get(command);
}

export function command(shape: CommandShape): Command {
  const made = new Command(shape.name).description(shape.about);
  return withFlags(made, shape);
}

/** Like `command`, for an existing Command. */
function withFlags(made: Command, shape: CommandShape): Command {
  const actions = shape.actions ?? [];
  for (const each of [...actions, ...shape.flags]) {
    // The help lists the required flags, unless the list is too long to be useful.
    const isWide = each.companions.length > MENTIONED_MAX;
    if (each.companions.length > 0 && !isWide)
      each.description = `${each.description}. Requires ${each.companions.join(' or ')}`;
    made.addOption(each);
    for (const alias of each.aliases) made.addOption(aliasOf(each, alias));
  }
  if (shape.examples !== undefined)
    made.addHelpText('after', `\nExamples:\n${shape.examples.map((each) => `  ${each}`).join('\n')}`);
  return checked(made, shape);
}

function checked(made: Command, shape: CommandShape): Command {
  shapes.set(made, shape);
  if (!made.options.some(({ long }) => long === '--version')) withVersion(made);
  const values = valuesOf(made);
  given.set(made, values);
  made.hook('preAction', (_, acting) => {
    if (acting !== made) return;
    takeParents(made);
    checkFlags(made, shape, values);
  });
  return made;
}

/**
 * Flags may appear before or after a subcommand. Copies the parent's flags, and rejects those that the subcommand
 * lacks.
 */
function takeParents(made: Command): void {
  for (let parent = made.parent; parent?.parent; parent = parent.parent) {
    for (const option of parent.options) {
      if (parent.getOptionValueSource(option.attributeName()) !== 'cli') continue;
      const own = made.options.find(({ long }) => long === option.long);
      if (own === undefined) throw new UsageError(`${option.long} is not an option of ${pathOf(made)}`);
      checkRefusal(own as Flag);
      checkOnce(option, given.get(parent) ?? new Map());
      const value = parent.getOptionValue(option.attributeName());
      const isGiven = made.getOptionValueSource(own.attributeName()) === 'cli';
      const before = made.getOptionValue(own.attributeName());
      if (isGiven && before !== value)
        throw new UsageError(`${option.long} is given twice, with ${value} and ${before}`);
      made.setOptionValueWithSource(own.attributeName(), value, 'cli');
    }
  }
}

/** Returns the full command name, such as `mqlab transactions list`. */
export function pathOf(made: Command): string {
  return made.parent === null ? made.name() : `${pathOf(made.parent)} ${made.name()}`;
}

interface FlagRule {
  /** The flag requires one of these flags. */
  readonly with?: readonly string[];
  /** The flag cannot be used with any of these flags. */
  readonly not?: readonly string[];
}

export type FlagRules = Readonly<Record<string, FlagRule>>;

/** Adds combination rules to a command that was built with plain commander options. */
export function ruled(made: Command, rules: FlagRules = {}): Command {
  const flags = made.options.map((option) => {
    const each = option as Flag;
    each.companions = rules[option.long!]?.with ?? [];
    each.rivals = rules[option.long!]?.not ?? [];
    each.aliases = [];
    each.advice = '';
    each.refusal = null;
    each.isList = option.parseArg !== undefined;
    return each;
  });
  const unknown = Object.keys(rules).find((name) => !flags.some(({ long }) => long === name));
  if (unknown !== undefined) throw new Error(`${made.name()} has no flag ${unknown}`);
  return checked(made, { name: made.name(), about: made.description(), flags });
}

function valuesOf(made: Command): Given {
  const values = new Map<string, unknown[]>();
  for (const option of made.options) {
    const name = option.long!;
    made.on(`option:${option.name()}`, (value: unknown) => {
      values.set(name, [...(values.get(name) ?? []), value]);
    });
  }
  return values;
}

const MENTIONED_MAX = 3;

function aliasOf(of: Flag, alias: string): Option {
  const option = new Option(of.flags.replace(/^(-\w, )?--\S+/, alias), of.description).hideHelp();
  if (of.parseArg !== undefined) option.argParser(of.parseArg);
  if (of.presetArg !== undefined) option.preset(of.presetArg);
  return option;
}

/** Throws a UsageError for the first flag that is given and would have no effect. */
function checkFlags(made: Command, { actions = [], flags }: CommandShape, values: Given): void {
  // A flag and its --no- form share one value, so only their own events tell them apart.
  const isShared = (option: Option): boolean =>
    made.options.some((other) => other.negate !== option.negate && other.attributeName() === option.attributeName());
  const isGiven = (option: Option): boolean =>
    isShared(option) ? values.has(option.long!) : made.getOptionValueSource(option.attributeName()) === 'cli';
  const typed = new Map<string, string>();
  for (const each of [...actions, ...flags]) {
    if (values.has(each.long!)) checkRefusal(each);
    checkOnce(each, values);
    const names = takeAliases(made, each, isGiven);
    if (names.length > 0) typed.set(each.long!, names[0]!);
  }
  const asked = actions.filter((each) => typed.has(each.long!));
  if (actions.length > 0 && asked.length !== 1) {
    const all = actions.map((each) => each.long).join(', ');
    throw new UsageError(
      asked.length === 0
        ? `one of ${all} is required`
        : `${asked.map((each) => each.long).join(' and ')} cannot be combined; use only one of ${all}`,
    );
  }
  const action = asked[0]?.long;
  for (const each of [...actions, ...flags]) {
    const name = typed.get(each.long!);
    if (name === undefined) continue;
    const advice = each.advice === '' ? '' : `; ${each.advice}`;
    if (each.companions.length > 0 && !each.companions.some((companion) => typed.has(companion))) {
      const isOfAction =
        action !== undefined && each.companions.every((one) => actions.some(({ long }) => long === one));
      const allowed = each.companions.join(' or ');
      throw new UsageError(
        isOfAction
          ? `${name} requires ${allowed} and cannot be used with ${action}${advice}`
          : `${name} requires ${allowed}${advice}`,
      );
    }
    const rival = each.rivals.find((one) => typed.has(one));
    if (rival !== undefined) throw new UsageError(`${name} cannot be used with ${typed.get(rival)}${advice}`);
  }
}

function checkRefusal({ long, refusal }: Flag): void {
  // An alias is a plain option, which does not have the field.
  if (refusal) throw new UsageError(`${long} is not supported: ${refusal}`);
}

function checkOnce(option: Option, values: Given): void {
  const different = new Set(values.get(option.long!));
  if (different.size > 1 && !(option as Flag).isList && !option.variadic)
    throw new UsageError(`${option.long} is given twice, with ${[...different].join(' and ')}`);
}

/** Copies the values of aliases to the main flag. Returns the names that were used. */
function takeAliases(made: Command, each: Flag, isGiven: (option: Option) => boolean): string[] {
  const names: string[] = isGiven(each) ? [each.long!] : [];
  for (const alias of each.aliases) {
    const option = made.options.find(({ long }) => long === alias)!;
    if (!isGiven(option)) continue;
    const value = made.getOptionValue(option.attributeName());
    const before = names.length === 0 ? undefined : made.getOptionValue(each.attributeName());
    const isList = Array.isArray(value);
    if (before !== undefined && !isList && before !== value)
      throw new UsageError(`${names[0]} ${before} conflicts with its alias ${alias} ${value}`);
    made.setOptionValueWithSource(each.attributeName(), isList ? [...(before ?? []), ...value] : value, 'cli');
    names.push(alias);
  }
  return names;
}
