/**
 * What to change in a setup that does not work.
 *
 * Invariant: advice follows from what the service printed or requested. A database error gets none about the broker.
 */

import { shellQuoted } from '@mqlab/core/support/shell-word.ts';
import { DATABASE_PORTS } from '../discovery/addresses.ts';
import { mentionsBroker } from '../discovery/brokers/known.ts';
import { type CallEvent, destinationOf, isAnonymous, isRejected } from '../judge/failed-calls.ts';
import { isIgnored } from '../rig/expectations.ts';
import { HTTP_CHANNEL } from '../rig/launcher.ts';
import { TRUST_ADVICE } from '../rig/mail-tls.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';
import type { Settings } from '../rig/setup.ts';
import { SERVERS } from '../stores/list.ts';
import { reportsError } from '../text/first-error.ts';
import { hasFailed, isMiss, isServerError, receptionOf } from './reception.ts';

/** The name by which `--ignore` accepts a service that logs an error for each message. */
export const LOGGED_ERRORS = 'logged-errors';
/** Enough to copy a message that mqlab has filled in from a schema, and correct it. */
const MESSAGE_CHARACTERS_SHOWN = 2000;

const MISSING_CODE =
  /No module named|Cannot find (module|package)|NoClassDefFound|main class|access jarfile|ImportError|(command|:) not found|can't open file|(nsenter|unshare): failed to execute/i;
const PORT_TAKEN = /EADDRINUSE|(address|port \d+ \w+) already in use/i;
const UNREACHABLE =
  /refused|ENOTFOUND|EAI_AGAIN|UnknownHost|no such host|not known|name resolution|(resolve|translate) host|link failure|(unable to|cannot|could ?n[o']t|can't|failed to) connect/i;
const LOGIN =
  /authentication failed|access denied for|NOAUTH|WRONGPASS|(role|database) \S+ does not exist|unknown database/i;
const MISSING_TABLE =
  /no such (table|column)|unknown (table|column)|(relation|table|column) .{1,80} (does not|doesn't) exist/i;
const STORE = new RegExp(String.raw`database|data ?source|jdbc|sql|\b(db|${DATABASE_PORTS.join('|')})\b`, 'i');
const FORMAT =
  /pars(e|ing)|deseriali|decod|unmarshal|conver(t|sion)|valid(ation| JSON)|malformed|(Key|Syntax)Error|missing.{0,30}(field|argument)/i;
const MASKED_WORD = /(^|[^:=][ .])\*{3}/;
/** The error of Spring Kafka's JSON deserializer. */
const NO_TYPE_HEADER = /No type information in headers|__TypeId__/;

const MIGRATE = "Run the service's migrations on the test database first.";
const SHARED_ROWS = 'If the message refers to rows that must exist, add them with --seed.';
const OWN_ROWS =
  'If its producer stores that entry first, create one for each {id} with "setup" in mqlab.yaml, or check the producer with --send.';

type Addressing = Pick<Settings, 'services' | 'dependencies' | 'brokerDefinition'>;

/**
 * For a service that did not start.
 * @param error Its first error.
 * @param ofBroker How to give it the broker's address, unless it has connected.
 */
export function startAdvice(
  settings: Addressing,
  error: readonly string[],
  output: readonly string[],
  ofBroker = '',
): string {
  const { hints, address } = settings.brokerDefinition;
  // An early error may be harmless. The last one has ended the process.
  const texts = [error.join('\n'), output.findLast(reportsError) ?? output.at(-1) ?? ''];
  const hint = hints.start?.find(([sign]) => output.some((line) => sign.test(line)))?.[1];
  const specific = texts.map((each) => environmentAdvice(settings, each)).find(Boolean) ?? hint;
  if (specific !== undefined) return specific;
  // The name of the broker may also be a password.
  const mayBeBroker = texts.some((each) => mentionsBroker(each) || MASKED_WORD.test(each) || UNREACHABLE.test(each));
  const whole = wholeAddressAdvice(settings, (name) => !mayBeBroker || name === address.placeholder);
  if (error.length === 0 || mayBeBroker) return [whole, ofBroker].join('\n').trim();
  return whole ?? 'Fix that error. The service gets your environment, and --env NAME=VALUE adds to it.';
}

/** For a message that did not work. Undefined if nothing points to a cause outside the message. */
export function evidenceAdvice(rig: Rig, message: Message, error: readonly string[]): string | undefined {
  const { calls } = receptionOf(rig.conversation.history, message.id);
  const rejected = calls.find(hasFailed) ?? calls.find((each) => error.length > 0 && isRejected(each));
  if (rejected !== undefined) return `${callText(rejected)} ${rejectionAdvice(rig, rejected)}`;
  if (rig.hasTriedClosedPort && /reset|connect/i.test(`${error}`))
    return 'It connected to a closed port, which mqlab gave it in place of a real server. See the lines "Found".';
  const ofEnvironment = environmentAdvice(rig.settings, error.join('\n'));
  if (ofEnvironment !== undefined) return ofEnvironment;
  if (rig.machine.isolation && UNREACHABLE.test(`${error}`))
    return 'It needs a server that the check has not given it.';
  const last = lastRequestOf(rig, message);
  if (last?.to !== HTTP_CHANNEL || error.length === 0) return undefined;
  return `${callText(last)} If the service needs certain fields in that response, add them under "stubs" in mqlab.yaml.`;
}

/** If the service stopped after a lookup that found nothing. That may also have been its check for a duplicate. */
export function lookupAdvice(rig: Rig, message: Message): string | undefined {
  const last = lastRequestOf(rig, message);
  if (last === undefined || !isMiss(last)) return undefined;
  return `${callText(last)} ${isAnonymous(last) ? SHARED_ROWS : OWN_ROWS}`;
}

/** Leaves out the end of a transaction, polls, and a framework's own records. */
function lastRequestOf({ conversation, settings }: Rig, { id }: Message): CallEvent | undefined {
  return receptionOf(conversation.history, id).calls.findLast(
    (each) =>
      each.type === 'request' &&
      !/^(commit|rollback|begin|set)\b|^$/i.test(each.label) &&
      !(isAnonymous(each) && conversation.traits.polledDependencies.has(each.to)) &&
      !each.label.split(/[\s"`]+/).some((word) => isIgnored(word, settings)),
  );
}

export function isAboutFormat(error: readonly string[]): boolean {
  return FORMAT.test(error.at(-1) ?? '') && !UNREACHABLE.test(`${error}`);
}

export function rejectionAdvice({ settings }: Rig, call: CallEvent): string {
  const { outcome = '' } = call;
  if (call.type === 'published') return settings.brokerDefinition.hints.rejectedOutput;
  if (MISSING_TABLE.test(outcome)) return MIGRATE;
  if (isServerError(call)) return 'Look for the reason in the log of that server.';
  if (/foreign key/i.test(outcome)) return `${SHARED_ROWS} For rows with its id, use "setup" in mqlab.yaml.`;
  if (/denied|^40[13]\b/i.test(outcome)) return `Check the service's credentials and privileges there.`;
  if (/duplicate/i.test(outcome)) return 'That value must be new in each message. Put {id} or {uuid} there.';
  return 'Check the values in --message. For another form of id, add --id-format uuid or number.';
}

/** What mqlab sent, including what it has chosen itself, and how to change that. */
export function messageAdvice(rig: Rig, message: Message, error: readonly string[]): string {
  const { task, send, message: template, isCaptured } = rig.settings;
  if (send !== undefined) return '';
  const whole = rig.mask(message.value);
  const value = whole.length > MESSAGE_CHARACTERS_SHOWN ? `${whole.slice(0, MESSAGE_CHARACTERS_SHOWN)}…` : whole;
  if (isCaptured) return `mqlab sent ${value}.`;
  const { details = '', advice = '' } = (task === undefined && rig.broker.describe?.(message)) || {};
  const isAboutId =
    error.some((line) => line.includes(message.id) && !line.includes(whole)) || /uuid/i.test(`${error}`);
  const fix = error.some((line) => NO_TYPE_HEADER.test(line))
    ? 'Its deserializer needs the class in a header. Add --header __TypeId__=CLASS, with the value that its producer sends.'
    : task !== undefined
      ? `Check that --message has what ${task} expects.`
      : `${template === undefined ? 'Give a real message with' : 'Compare a real message with your'} --message, and use --schema for Avro or Protobuf.\n${advice}`;
  return [
    ...(error.length > 0 && !isAboutFormat(error)
      ? ['If that error is not about the message, fix it in the service or its configuration.']
      : []),
    `mqlab sent ${value}${rig.masks.text(details)}.`,
    fix.trim(),
    ...(isAboutId && rig.settings.idFormat === undefined
      ? ['For another form of id, add --id-format uuid or number.']
      : []),
    'To copy all of this from the real producer, run --init --capture COMMAND.',
  ].join('\n');
}

function callText(call: CallEvent): string {
  const what = call.type === 'request' ? `"${call.label}"` : 'a message';
  return `It sent ${what} to ${destinationOf(call)} (result: ${call.outcome}).`;
}

/** For an error that has nothing to do with the broker or the message. */
function environmentAdvice(settings: Addressing, error: string): string | undefined {
  if (MISSING_CODE.test(error)) return 'Build the service and install its libraries first. Check the command after --.';
  if (PORT_TAKEN.test(error)) return 'Give it a free port with --env NAME={port}, in the variable that it reads.';
  if (MISSING_TABLE.test(error)) return MIGRATE;
  if (/STARTTLS/i.test(error))
    return `mqlab's mail stub offers STARTTLS only if its certificate is trusted. ${TRUST_ADVICE}`;
  if (mentionsBroker(error)) return undefined;
  const names = settings.dependencies.map(({ name }) => name);
  if (LOGIN.test(error))
    return "Check the user, the password and the name of the database in the service's configuration.";
  if (!UNREACHABLE.test(error)) return undefined;
  const whole = wholeAddressAdvice(settings, (name) => names.includes(name));
  if (whole !== undefined) return whole;
  if (/smtp|\bmail|\b(25|465|587|1025)\b(?![:.,-])/i.test(error.replace(/\d+:\d\d:\d\d\S*/g, '')))
    return 'It cannot reach its mail server. Give it a stub with --env NAME={smtp.host} and --env NAME={smtp.port}.';
  if (STORE.test(error) || SERVERS.some(({ mentions }) => mentions.test(error))) {
    const name = names.length === 1 ? names[0]! : 'NAME';
    const given =
      names.length === 0
        ? 'Name it with --dependency NAME=ADDRESS, where NAME is the variable that the service reads.'
        : `It gets only the address in ${names.join(' and ')}. If it reads other variables, set them with --env to {${name}}, or to {${name}.host} and {${name}.port}.`;
    return `It cannot reach its database. ${given} For a hard-coded address, add --dependency-port ${name}=PORT.`;
  }
  return /http|fetch/i.test(error) ? 'It cannot reach an HTTP API. Give it a stub with --env NAME={http}.' : undefined;
}

/** A variable that is named for a host or a port, and gets a whole address. */
function wholeAddressAdvice(
  { dependencies, services }: Addressing,
  isSuspect: (name: string) => boolean,
): string | undefined {
  const env: Record<string, string> = Object.assign(
    Object.fromEntries(dependencies.map(({ name }) => [name, `{${name}}`])),
    ...services.map((each) => each.env),
  );
  for (const [variable, value] of Object.entries(env)) {
    const [, stem] = /^(.*?)(HOST(_?NAME)?|SERVER|PORT)$/i.exec(variable) ?? [];
    const [, source] = /^\{(?!port\})(\w+)\}$/.exec(value) ?? [];
    if (stem === undefined || source === undefined || !isSuspect(source)) continue;
    if (Object.values(env).includes(`{${source}.host}`)) continue;
    const name = source === variable ? stem.replace(/[_.]+$/, '') || 'DB' : source;
    const host = /port$/i.test(variable) ? `${stem}HOST` : variable;
    const declared = source === variable ? `--dependency ${name}=ADDRESS ` : '';
    return `${variable} gets a whole address. If the service expects only a host or a port there, use ${declared}--env ${shellQuoted(`${host}={${name}.host}`)} --env ${shellQuoted(`${stem}PORT={${name}.port}`)}.`;
  }
  return undefined;
}
