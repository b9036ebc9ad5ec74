/**
 * The gate's part for mail: it puts the stub in place of each mail server in a program's configuration.
 * It also replaces the passwords, so a provider rejects a service that finds its address in another way.
 *
 * Invariants: no connection is opened, and no sentence contains a credential.
 */
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { isLocalHost } from '../../discovery/brokers/known.ts';
import type { Candidate } from '../../discovery/brokers/sources.ts';
import { type MailMention, mailMentionsIn, mailPasswordsIn, STUB_PASSWORD } from '../../discovery/mail/mentions.ts';
import {
  CATCHER_PORTS,
  DELIVERY_PORTS,
  isDeliveryAddress,
  isMailDependency,
  isNearby,
  MAIL_STUB,
  type MailServer,
  replacedLine,
  TLS_MAIL_STUB,
} from '../../discovery/mail/servers.ts';
import { names } from '../expectations.ts';
import { acceptedIn } from '../off-limits.ts';
import type { Settings } from '../setup.ts';

type Variables = Readonly<Record<string, string>>;

const URL_PASSWORD = /(\bsmtps?:\/\/[^\s:]*:)\S+?(?=@\{smtp)/g;
const NAMES_SHOWN = 2;

interface MailInspection {
  /** Only the overrides. */
  readonly env: Record<string, string>;
  readonly found: string[];
  readonly problems: string[];
}

/** @param given The variables of `--env`. */
export function inspectMail(candidates: readonly Candidate[], given: Variables, settings: Settings): MailInspection {
  const result: MailInspection = { env: {}, found: [], problems: [] };
  if (settings.dependencies.some(({ name }) => name === MAIL_STUB)) return result;
  for (const [name, value] of Object.entries(given))
    if (/(UR[LI]|DSN)$/i.test(name) && /^\{smtps?\}$/.test(value))
      result.env[name] = `${value.slice(1, -1)}://${value}`;
  const mentions = mailMentionsIn(candidates);
  const stubbed: MailMention[] = [];
  for (const mention of mentions) {
    const { setting, host, port } = mention;
    const address = port === undefined ? host : `${host}:${port}`;
    const where = `${setting.name} in ${Object.hasOwn(given, setting.name) && !setting.isFixed ? '--env' : setting.origin}`;
    const isStub = host.startsWith('{');
    const parts = candidates.filter(({ name }) => Object.hasOwn(mention.env, name));
    const chosen = parts.flatMap(({ value }) => value.match(/\{([\w.]+)\.port\}/)?.[1] ?? []);
    if (chosen.some((each) => each !== MAIL_STUB)) {
      if (chosen.includes(TLS_MAIL_STUB)) stubbed.push(mention);
      // The user has given it the port of a dependency's proxy, or of the stub with TLS.
      if (isStub || isLocalHost(host)) continue;
      if (!setting.isFixed) {
        result.env[setting.name] = `{${chosen[0]}.host}`;
        continue;
      }
    }
    if (!isStub && isOwnCatcher(mention, settings)) {
      if (settings.effects !== undefined)
        result.found.push(
          `${where} is a local mail server. It gets the mail, because --effects may read it. For a stub, pass {smtp.host} and {smtp.port}.`,
        );
      continue;
    }
    const isServed = /[{$]/.test(host) || (chosen.length > 0 && isLocalHost(host));
    if (!setting.isFixed) {
      stubbed.push(mention);
      const env = Object.entries(mention.env).filter(([name]) => !isStub || !Object.hasOwn(given, name));
      Object.assign(result.env, Object.fromEntries(env));
      if (!isStub && !parts.some(({ isFixed }) => isFixed)) result.found.push(replacedLine(where) + detailsOf(mention));
    } else if (!isServed && mayDeliver(mention, settings) && !settings.ignore.includes(address))
      result.problems.push(
        `${where} names a mail server, and no variable overrides it. Let the service read that address from a variable, ` +
          `or pass it {smtp.host} and {smtp.port}. If no mail is delivered there, add --ignore ${shellWord(address)}.`,
      );
  }
  for (const [name, value] of Object.entries({ ...given, ...result.env }))
    if (value.search(URL_PASSWORD) >= 0) result.env[name] = value.replace(URL_PASSWORD, `$1${STUB_PASSWORD}`);
  const passwords =
    stubbed.length === 0 && hasOwnServer(mentions, given, settings) ? [] : mailPasswordsIn(candidates, stubbed);
  for (const name of passwords) result.env[name] = STUB_PASSWORD;
  if (passwords.length > 0)
    result.found.push(`In the environment, mqlab sets ${passwords.join(', ')} to a made-up password.`);
  return result;
}

/** Whether the options name a mail server for the check, which may need its real login. */
function hasOwnServer(mentions: readonly MailMention[], given: Variables, settings: Settings): boolean {
  const isMail = (server: MailServer): boolean =>
    isDeliveryAddress(server) ||
    CATCHER_PORTS.includes(server.port) ||
    mentions.some(({ port }) => port === server.port);
  const variablesOf = (name: string): string[] => [
    name,
    ...Object.keys(given).filter((each) => given[each]!.includes(`{${name}.port}`)),
  ];
  return (
    mentions.some((each) => isOwnCatcher(each, settings)) ||
    acceptedIn(settings).some(isMail) ||
    settings.dependencies.some(
      (each) =>
        isMailDependency(each) ||
        isMail(each.address) ||
        (each.product === '' && /SMTP|MAIL/i.test(variablesOf(each.name).join())),
    )
  );
}

/** A file with unknown precedence often has a default for development, which the environment overrides. */
function mayDeliver(mention: MailMention, { effects }: Settings): boolean {
  const { setting, host, port } = mention;
  if (!isNearby(mention)) return true;
  const isCatcher = CATCHER_PORTS.includes(port) || (effects !== undefined && !DELIVERY_PORTS.includes(port));
  return isLocalHost(host) && !isCatcher && !(setting as Candidate).isUncertain;
}

/** Whether the options show that the user wants the mail to arrive there. */
function isOwnCatcher(mention: MailMention, settings: Settings): boolean {
  const { host, port } = mention;
  const { dependencies, dependencyPorts = {}, ignore, effects } = settings;
  if (!isNearby(mention)) return false;
  const ports = [...dependencies.map(({ address }) => address.port), ...Object.values(dependencyPorts)];
  // Without a port in the configuration, the service has one in its code.
  const isAt = (each: number): boolean => (port === undefined ? CATCHER_PORTS.includes(each) : each === port);
  const isIgnored = ignore.some((each) => names(each, host) || isAt(Number(/:(\d+)$/.exec(each)?.[1])));
  return ports.some(isAt) || isIgnored || (effects !== undefined && !DELIVERY_PORTS.includes(port));
}

function detailsOf(mention: MailMention): string {
  const others = Object.keys(mention.env).slice(1);
  const more = others.length > NAMES_SHOWN ? ` and ${others.length - NAMES_SHOWN} more` : '';
  return others.length === 0 ? '' : ` That also sets ${others.slice(0, NAMES_SHOWN).join(', ')}${more}.`;
}
