/** Finds the mail servers in a list of settings, each with the variables that put the stub in its place. */
import { isDatabaseName } from '../addresses.ts';
import { type Setting, variableOf } from '../application.ts';
import { isLocalHost } from '../brokers/known.ts';
import { CATCHER_HOST, CATCHER_PORTS, DELIVERY_PORTS, type MailServer } from './servers.ts';

export interface MailMention extends MailServer {
  readonly setting: Setting;
  readonly env: Readonly<Record<string, string>>;
}

const MAIL_URL = /\b(?:smtps?|submission)(?:\+\w+)?:\/\/([^\s"']*@)?(\[[\da-f:]+\]|[\w.-]+(?![\w.:-]*@))(?::(\d+))?/gi;
const ADDRESS = /^(\[[\da-f:]+\]|::1|[\w.-]+|\$\{[\w.]+\}|\{smtp\.host\})(?::(\d+))?$/i;
const NOT_A_HOST = /^(true|false|none|null|\d+)$|^(imap|pop)/i;
const HOST_WORD =
  /(host(_?name)?|server|relay|addr(ess)?|endpoint|ur[li])(?=(_?\d+|_(primary|secondary|backup|fallback))?$)/i;
/** `EMAIL_SERVICE` and `MAIL_DB` are other servers. */
const MAIL_STEM =
  /(SMTPS?|MAIL(ER|ING|HOG|PIT)?)(_?(SERVER|RELAY|SETTINGS|OPTIONS|CONFIG(URATION)?|TRANSPORT|OUTGOING))*$/;
const NOT_OUTGOING =
  /IMAP|POP3|PROXY|(^|_)(API|UI|WEB|DB)_(HOST|SERVER)|INCOMING|INBOUND|LISTEN|BIND|HELO|EHLO|LOCAL_?HOST|ACTION_MAILER_HOST/;
const OTHER_PORTS: readonly unknown[] = [80, 110, 143, 443, 993, 995];
const TLS_SWITCH = /(TLS|SSL|(?<!IN)SECURE|SECURITY|ENCRYPTION|PROTOCOL|SCHEME)(_(ENABLED?|REQUIRED?|MODE))?$/;
const NEGATED = /IGNORE|DISABLE|SKIP|(^|_)NO_/;
const OFF = new Map(
  Object.entries({
    ...{ true: 'false', True: 'False', TRUE: 'FALSE', 1: '0', yes: 'no', on: 'off' },
    ...{ tls: 'none', ssl: 'none', starttls: 'none', smtps: 'smtp', REQUIRED: 'DISABLED' },
  }),
);

/** The stub accepts any login, and a provider rejects this one. It is masked, so it must not look like a word. */
export const STUB_PASSWORD = 'Zq7vKx2Lw9Tb4Hn6';
const PASSWORD_WORD =
  /(?<!BY)(PASS(WORD|WD|CODE)?|_PWD?|_AUTH_CODE|(REFRESH|ACCESS)_?TOKEN)(_?\d+)?$|SMTP.*(KEY|SECRET|TOKEN)$/;

/** The variables with the password of a mail account. A preset for a provider needs no address beside it. */
export function mailPasswordsIn(settings: readonly Setting[], servers: readonly MailMention[]): string[] {
  const stems = servers.map(({ setting: { name } }) => keyOf(name.slice(0, HOST_WORD.exec(name)?.index)));
  const isOfMail = (key: string): boolean =>
    (/SMTP|MAIL/.test(key) || stems.some((stem) => key.startsWith(`${stem}_`))) &&
    !NOT_OUTGOING.test(key) &&
    !isDatabaseName(key.replace(PASSWORD_WORD, '_USER'));
  // Such as `SEND_MAIL_ON_NEW_PASSWORD=true` and `MAIL_TEMPLATE_PASSWORD=reset.html`.
  const isOther = (value: string): boolean => /^(|true|false|null|none|\d)$|^https?:|\.(html?|txt)$/i.test(value);
  const passwords = settings.filter(
    ({ name, value, isFixed }) =>
      !isFixed && !isOther(value) && PASSWORD_WORD.test(keyOf(name)) && isOfMail(keyOf(name)),
  );
  return [...new Set(passwords.map(({ name }) => name))];
}

/** Among settings of one name, the first takes effect. */
export function mailMentionsIn(settings: readonly Setting[]): MailMention[] {
  return settings.flatMap((setting) => {
    const urls = urlsIn(setting, settings);
    return urls.length > 0 ? urls : (hostIn(setting, settings) ?? []);
  });
}

function urlsIn(setting: Setting, settings: readonly Setting[]): MailMention[] {
  const { name, value } = setting;
  return [...value.matchAll(MAIL_URL)].map(([, , host, port]) => {
    const replaced = value
      .replace(MAIL_URL, 'smtp://$1{smtp}')
      .replace(/(?<=[?&])(\w+)=(\w+)/g, (_, key: string, text: string) => `${key}=${switchedOff(key, text) ?? text}`);
    const env = { [name]: replaced, ...withoutTls(keyOf(name.replace(/(ur[li]|dsn)$/i, '')), settings) };
    return { setting, host: host!, port: Number(port) || undefined, env };
  });
}

function hostIn(setting: Setting, settings: readonly Setting[]): MailMention | undefined {
  const { name, value, origin } = setting;
  const [, host, inline] = ADDRESS.exec(value) ?? [];
  if (host === undefined || NOT_A_HOST.test(host) || NOT_OUTGOING.test(keyOf(name))) return undefined;
  if (inline === undefined && !HOST_WORD.test(name)) return undefined;
  const stem = keyOf(name.slice(0, HOST_WORD.exec(name)?.index));
  const portKeys = [stem, keyOf(name), stem.replace(/_SMTP$/, '')].map((each) => `${each}_PORT`);
  if (HOST_WORD.test(name)) portKeys.unshift(keyOf(portNameOf(name)));
  const ports = portKeys.flatMap((key) =>
    settings.filter((each) => keyOf(each.name).replace(/_?PORT$/, '_PORT') === key),
  );
  const port =
    Number(inline ?? (ports.find((each) => setting.isFixed && each.origin === origin) ?? ports[0])?.value) || undefined;
  const isMailHost = /^([\w-]*-)?smtp\b/i.test(host) || CATCHER_HOST.test(host);
  const isMailPort = DELIVERY_PORTS.includes(port) || (CATCHER_PORTS.includes(port) && !isLocalHost(host));
  // Under any other name, a value such as `node:25` is not an address.
  const isByValue = (HOST_WORD.test(name) && isMailPort) || (isMailHost && (isMailPort || port === undefined));
  const isByName = MAIL_STEM.test(stem) || (/SMTP/.test(stem) && /HOST|SERVER/.test(keyOf(name)));
  if (OTHER_PORTS.includes(port) || !(isByName || isByValue)) return undefined;
  const portNames = ports.length > 0 || inline !== undefined ? ports.map((each) => each.name) : [portNameOf(name)];
  const env = {
    [name]: inline === undefined ? '{smtp.host}' : '{smtp}',
    ...Object.fromEntries(portNames.map((each) => [each, '{smtp.port}'])),
    ...withoutTls(stem, settings),
  };
  return { setting, host, port, env };
}

function portNameOf(name: string): string {
  return name.replace(HOST_WORD, (word) => (/^[a-z]/.test(word) ? 'port' : /[a-z]/.test(word) ? 'Port' : 'PORT'));
}

/** A client would reject the stub's certificate. */
function withoutTls(stem: string, settings: readonly Setting[]): Record<string, string> {
  const prefix = /^.*?(SMTP|MAIL(ER)?)/.exec(stem)?.[0] ?? stem;
  const entries = settings.flatMap(({ name, value }) => {
    const key = keyOf(name);
    // Below a prefix such as `MAIL`, other servers have their switches too.
    const rest = key.slice(prefix.length).replace(TLS_SWITCH, '');
    const isOwn = /SMTP/.test(key) || /^(_|USE|ENABLE|REQUIRE|START|SSL|SETTINGS|SERVER|TRANSPORT)*$/.test(rest);
    if (prefix === '' || !key.startsWith(prefix) || !isOwn) return [];
    // JavaMail's older way to ask for TLS. Spring finds this key only without the separator.
    const factory = /_SOCKET_?FACTORY_(CLASS|PORT)$/.exec(name)?.[1];
    if (factory !== undefined)
      return [[name.replace('SOCKET_', 'SOCKET'), factory === 'PORT' ? '{smtp.port}' : 'javax.net.SocketFactory']];
    const off = switchedOff(name, value);
    return off === undefined ? [] : [[name, off]];
  });
  return Object.fromEntries(entries);
}

function switchedOff(name: string, value: string): string | undefined {
  return TLS_SWITCH.test(keyOf(name)) && !NEGATED.test(keyOf(name)) ? OFF.get(value) : undefined;
}

/** `--smtp-host`, `Smtp__Host` and `smtpHost` are `SMTP_HOST`. */
function keyOf(name: string): string {
  return variableOf(name).replace(/_+/g, '_').replace(/^_|_$/g, '');
}
