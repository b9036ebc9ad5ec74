/**
 * Fills the placeholders of a shell command so that each value arrives as text, however the placeholder is quoted.
 *
 * A value with shell syntax travels in an environment variable, and the command only refers to it. A shell does not
 * parse the value of a variable, so misjudged quotes can garble a value, but cannot run it.
 */
import { platformHas } from '@mqlab/core/ports/real/platform.ts';
import { CheckSetupError } from '../result.ts';
import { type Route, routesOf } from './interpreters.ts';
import { type Quoting, SLOT, slotText } from './syntax.ts';

export interface FilledCommand {
  readonly command: string;
  /** The variables that the command refers to. */
  readonly env: Readonly<Record<string, string>>;
}

/** Text that means itself under any quoting. */
const INERT = /^(?!#)[\p{L}\p{M}\p{N}_.,:/=@+#-]+$/u;
/** What can end a string, or start an interpolation, in a scripting language. */
const LEAVES_STRING = /['"`\\\n\r]|[$#@]\{/;

/** A series fills one template many times. */
let latest: (ReturnType<typeof routesOf> & { readonly script: string }) | undefined;

/**
 * @param addresses By placeholder. They come from the author of the command, so none is rejected.
 * @param id Replaces `{id}` and `{uuid}`.
 * @throws CheckSetupError if the id could run as code.
 */
export function fillCommand(template: string, addresses: Readonly<Record<string, string>>, id?: string): FilledCommand {
  if (template.includes('\0')) throw new CheckSetupError('A command cannot contain a NUL character');
  const slots: { readonly value: string; readonly isId: boolean }[] = [];
  // `${id}` is a shell variable, unless the command has no other place for the id.
  const pattern = /(?<!\$)\{(id|uuid)\}/.test(template) ? /(?<!\$)\{[\w.]+\}/g : /(?<!\$)\{[\w.]+\}|\{id\}/g;
  const script = template.replace(pattern, (whole) => {
    const name = whole.slice(1, -1);
    const isId = id !== undefined && (name === 'id' || name === 'uuid');
    if (!isId && !Object.hasOwn(addresses, name)) return whole;
    return slotText(slots.push({ value: isId ? id : addresses[name]!, isId }) - 1);
  });
  if (latest?.script !== script) latest = { script, ...routesOf(script) };
  const { bySlot, delimiters } = latest;
  const env: Record<string, string> = {};
  // The reference that an inner shell reads is itself a value for the shell around it.
  const pass = (value: string, quoting: Quoting): string => {
    const name = `mqlab_value_${Object.keys(env).length + 1}`;
    env[name] = value;
    return variableReference(name, quoting) ?? value;
  };
  const command = script.replace(SLOT, (_, slot: string) => {
    const { value, isId } = slots[Number(slot)]!;
    const route = bySlot[Number(slot)]!;
    if (INERT.test(value) && !delimiters.includes(value)) return value;
    const obstacle = isId ? obstacleOf(value, route, delimiters) : undefined;
    if (obstacle !== undefined)
      throw new CheckSetupError(`The id ${JSON.stringify(value)} cannot be passed to the command as text: ${obstacle}`);
    if (!platformHas('posix-shell')) return value;
    const quotings = route.evaluator === undefined ? route.quotings : route.quotings.slice(0, 1);
    const text = isId && route.sqlEscapes ? value.replace(route.sqlEscapes, '$&$&') : value;
    return quotings.reduceRight(pass, text);
  });
  return { command, env };
}

/** The text that expands to exactly the variable's value, if the quoting allows one. */
export function variableReference(name: string, quoting: Quoting): string | undefined {
  const forms: Partial<Record<Quoting, string>> = {
    none: `"\${${name}}"`,
    single: `'"\${${name}}"'`,
    double: `\${${name}}`,
  };
  return forms[quoting];
}

function obstacleOf(
  id: string,
  { quotings, evaluator, language }: Route,
  delimiters: readonly string[],
): string | undefined {
  const otherIds = 'Use ids of letters, digits and _.,:/=@+-';
  const fix = `${otherIds}, or move the command to a script that takes {id} as an argument.`;
  if (id.includes('\0')) return 'it contains a NUL character.';
  if (!platformHas('posix-shell')) return `this system has no POSIX shell. ${otherIds}`;
  if (evaluator !== undefined) return `${evaluator} would interpret it again. ${fix}`;
  if (language !== undefined && LEAVES_STRING.test(id)) return `${language} would read it as code. ${fix}`;
  if (quotings.length === 0 || quotings.includes('other'))
    return `{id} follows $ or \\, or is inside an expansion that cannot quote it. ${fix}`;
  if (quotings.at(-1) === 'verbatim' && (/^\t|\n/.test(id) || delimiters.some((each) => each.includes(id))))
    return 'it could end the here-document. Remove the quotes around its delimiter.';
  return undefined;
}
