/** The allow-list: the forms of a configuration value that are plainly not a secret. */

import { existsSync } from 'node:fs';
import { FILE_STORE, SERVERS } from '../stores/list.ts';
import { FRAGMENT_CHARACTERS } from './fragments.ts';
import { isNoise, isRandom, tokensOf } from './words.ts';

const NUMBER = /^[+-]?(\d+)(\.\d{1,7})?$/;
const QUANTITY =
  /^\d{1,9}(\.\d{1,3})? ?([nuµm]?s|[mhdw%]|[kmgt]i?b?|b|sec|min)(\d\d?[hms]){0,3}$|^P(\d+D)?(T(\d+[HMS])+)?$/i;
const VERSION_OR_DATE = /^v?\d{1,4}([.:-]\d{1,4}){1,3}(\/\d+)?(T[\d:.+Z-]+)?$/;
const HOST_AND_PORT = /^(\[[\da-f:]+\]|[a-z\d_.-]+\.[a-z\d]+|[a-z][a-z\d_-]*|):\d{2,5}$|^::1?$/;
const DOMAIN = /^([a-z\d-]+\.)+(com|net|org|io|dev|cloud|internal|local|localhost|svc|test|example)$/;
const CLASS_NAME = /^([a-z]+\d?\.){2,}[A-Z][a-z][\w$]*$/;
const PACKAGE_NAME = /^(com|org|net|io)(\.([a-z]+\d?|\*))+$/;
/** Such as `OrderPlacedEvent`, `Shop.Contracts.OrderPlaced` or `CreateInvoiceCommandV2`. */
const MESSAGE_TYPE = /^([A-Za-z]+[.:])*([A-Z][a-z]+)+(Event|Command|Message|Request|Dto|[A-Z][a-z]{2,}[^e]ed)(V\d)?$/;
const CAMEL_CASE = /^(I?[A-Z])?[a-z]{2,}([A-Z][a-z]{2,})+(V\d)?$/;
const LOGIN = /^[\w-]+:[\w-]+$/;
/** In the form of a variable. */
const NAMING_KEY = new RegExp(
  `(^|_)(${`NAME TYPE KIND EVENT ACTION SUBJECT SOURCE SCHEMA CLASS PACKAGE PROTOCOL_MAP TYPE_MAPPING VERSION MODEL MODE STRATEGY PROFILE TOPIC
  QUEUE DLQ EXCHANGE (ROUTING|BINDING)_?KEY GROUP STREAM TABLE COLLECTION INDEX BUCKET DATABASE DB NAMESPACE LISTENER LOGGER
  IMAGE HOST HOSTNAME FILE`.replace(/\s+/g, '|')})S?(_?ID)?_*$`,
);
export const JVM_OPTION = /^-X(X:[+-]?[A-Z]+[a-z]|[a-z]{2,}[:\d]|[a-z]+$)/;
const IDENTIFIER = /^[a-z\d]+([._-]{1,2}[a-z\d]+)*$/i;
const IDENTIFIER_WORDS_MAX = 3;
const WORD_CHARACTERS_MAX = 15;
const SIGNIFICANT_DIGITS_MAX = 5;
const PATH = /^[\w.@+*~ -]*(\/[\w.@+*~ -]*)+$/;
const DRIVE = /^[a-z]:(?=[/\\])/i;
/** `https://` and `jdbc:postgresql://`, the user, the hosts, and the rest. */
export const URL_PARTS = /^([a-z][a-z\d+:.-]*:\/\/)(?:([^\s/?]*)@)?([\w.:,[\]-]*)([/?;#]\S*)?$/i;

/** @param value Without placeholders. */
export function isHarmless(value: string): boolean {
  if (isHarmlessItem(value)) return true;
  if (value.startsWith('-') && value.split(/ +/).every(isPlainOption)) return true;
  const items = value.replace(/^\[(.*)\]$/, '$1').split(/, ?/);
  const entries = entriesOf(value);
  return (
    items.every((item) => isHarmlessItem(item.replace(/^(["'])(.*)\1$/, '$2'))) ||
    // A search path, or a URL such as `jdbc:sqlite:/tmp/shop.db`.
    (entries.some(isPath) && entries.every((entry) => isPath(entry) || isName(entry) || /^\.?$/.test(entry)))
  );
}

/** The entries of a search path, with slashes and without drives. On Windows, semicolons separate them. */
export function entriesOf(value: string): string[] {
  return value.includes('\\') ? value.split(';').map(withSlashes) : value.split(':');
}

/** Under a key such as `type` or `ORDERS_QUEUE`, a name may have any number of words. */
export function isNamedBy(key: string, value: string): boolean {
  const variable = key.replace(/(?<=[a-z])(?=[A-Z])|[.-]/g, '_').toUpperCase();
  const isPlain = (token: string): boolean =>
    isPlainToken(token) || (CAMEL_CASE.test(token) && !isRandom(token.replace(/V\d$/, '')));
  return (
    NAMING_KEY.test(variable) &&
    !LOGIN.test(value) &&
    !isNoise(value.replace(/V\d\b/g, '')) &&
    /^([\w.:/=*#+-]|, ?)+$/.test(value) &&
    tokensOf(value).every(isPlain)
  );
}

/** Whether a value is, or lists, a name that is long enough to be a password made of words. */
export function hasLongName(value: string): boolean {
  const isAddressOrNumber = (item: string): boolean =>
    item === 'localhost' || [NUMBER, QUANTITY, VERSION_OR_DATE, DOMAIN, CLASS_NAME].some((form) => form.test(item));
  return value
    .split(/, ?/)
    .some((item) => item.length >= FRAGMENT_CHARACTERS && isName(item) && !isAddressOrNumber(item));
}

/** An address, a number or a path: no name makes it a secret that only mentions one, as `TOKEN_URL` does. */
export function isTechnical(value: string): boolean {
  return (/^\d{0,5}$|:\/\/|^(\.{0,2}|[a-z]:)[/\\]/i.test(value) || QUANTITY.test(value)) && isHarmless(value);
}

/** An absolute path that starts in a directory of this machine. Build tools give their directories random names. */
export function isLocalPath(value: string): boolean {
  const top = /^(\/[\w.-]{2,})(\/|$)|^([a-z]:[/\\][^/\\]{2,})([/\\]|$)/i.exec(value);
  return top !== null && !/[\n=;]|:(?!\/)/.test(value.replace(DRIVE, '')) && existsSync(top[1] ?? top[3]!);
}

/** Such as `-Xmx512m`, `-XX:+UseG1GC` or `--max-old-space-size=4096`. */
function isPlainOption(word: string): boolean {
  const [, name, value = ''] = /^(--?[\w.:+-]+)(?:=(.*))?$/.exec(word) ?? [];
  if (name === undefined || !isHarmlessItem(value)) return false;
  return (
    JVM_OPTION.test(name) ||
    tokensOf(name.replace(/^-D/, '')).every((token) => /^[A-Z]?[a-z]+([A-Z][a-z]+)*$/.test(token) && !isRandom(token))
  );
}

function isHarmlessItem(value: string): boolean {
  if (value === '' || [QUANTITY, VERSION_OR_DATE, DOMAIN].some((form) => form.test(value))) return true;
  if (NUMBER.test(value)) return isRound(NUMBER.exec(value)![1]!);
  if (
    HOST_AND_PORT.test(value) ||
    ([CLASS_NAME, PACKAGE_NAME, MESSAGE_TYPE].some((form) => form.test(value)) && !tokensOf(value).some(isRandom))
  )
    return true;
  return isName(value) || isPath(value) || isPlainUrl(value);
}

/** Such as 86400000 or 2147483647, but not a PIN. */
function isRound(digits: string): boolean {
  const number = BigInt(digits);
  const isSize = number % 1024n === 0n;
  return digits.replace(/0+$/, '').length <= SIGNIFICANT_DIGITS_MAX || isSize || (number & (number + 1n)) === 0n;
}

/** Such as `orders`, `en_US.UTF-8` or `billing-v2`, but not `hunter22` or `correct-horse-battery-staple`. */
function isName(value: string): boolean {
  const tokens = tokensOf(value);
  const words = tokens.flatMap((token) => token.match(/[A-Z]?[a-z]{3,}|[A-Z]{3,}/g) ?? []);
  return (
    IDENTIFIER.test(value) &&
    tokens.every(isPlainToken) &&
    words.length <= IDENTIFIER_WORDS_MAX &&
    tokens.length <= IDENTIFIER_WORDS_MAX + 1 &&
    tokens.filter((token) => /\d/.test(token)).length <= (value.length < 8 ? 2 : 1)
  );
}

function isPlainToken(token: string): boolean {
  if (isRandom(token)) return false;
  if (/^([A-Z]?[a-z]+|[A-Z]+|[a-z]{2,}([A-Z][a-z]{2,})+)$/.test(token)) return token.length <= WORD_CHARACTERS_MAX;
  return (
    /^(\d{1,5}|[a-z]{1,5}\d|[a-z]{1,3}\d{1,3}[a-z]?|\d{1,3}[a-z]+)$/.test(token) || /^[A-Z]{1,4}\d{1,3}$/.test(token)
  );
}

function withSlashes(path: string): string {
  return path.replace(DRIVE, '').replaceAll('\\', '/');
}

function isPath(given: string): boolean {
  if (isLocalPath(given)) return true;
  const value = withSlashes(given);
  return (
    PATH.test(value) && !value.includes(' ') && /[a-z]{3}|^[./~]+$/.test(value) && tokensOf(value).every(isPlainToken)
  );
}

/** It has no password, and only words and numbers after its hosts. The name of a database is part of an address. */
function isPlainUrl(value: string): boolean {
  const [, scheme, user = '', , rest = ''] = URL_PARTS.exec(value) ?? [];
  if (scheme === undefined || /:./.test(user)) return false;
  const tail = withoutDatabase(scheme, rest);
  if (isLocalPath(tail.replace(/^\/+/, '/'))) return true;
  return /^[\w/?;#&=.,:+-]*$/.test(user + tail) && !tokensOf(`${user} ${tail}`).some((token) => !isSetting(token));
}

function isSetting(token: string): boolean {
  return (
    isPlainToken(token) || (/^[a-z]+$/i.test(token) && !isRandom(token)) || (/^\d+$/.test(token) && isRound(token))
  );
}

/** What follows the hosts of a URL, without the name of a database or a virtual host. */
export function withoutDatabase(scheme: string, rest: string): string {
  const isServer = /sql|amqp|^(jdbc|r2dbc):/i.test(scheme) || SERVERS.some(({ mentions }) => mentions.test(scheme));
  const hasDatabase = isServer && !FILE_STORE.mentions.test(scheme);
  return hasDatabase ? rest.replace(/^\/[\w%.-]*(?=[?;]|$)/, '') : rest;
}
