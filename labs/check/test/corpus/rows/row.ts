// What a row of the corpus says, and the flags that many rows share.

import type { Cause } from '../../../service/judge/causes.ts';
import type { Language } from '../../harness/programs.ts';
import { POST_ORDER, type ViolationKind } from '../../harness/run-check.ts';
import type { Store } from '../stores.ts';

interface Details {
  /** The service runs on RabbitMQ: in a virtual host of a shared server, or on its own, which mqlab can restart. */
  readonly rabbitmq?: 'shared' | 'own';
  readonly store?: Store;
  /** The store has the tables of `stores.ts`, and supplies `--effects` and `--reset`. Otherwise it starts empty. */
  readonly isListed?: boolean;
  /** The flags that a user would pass. */
  readonly flags?: readonly string[];
  /** A file in `config/`. */
  readonly config?: string;
  /** The program is one of `../../defaults/`. */
  readonly isFromDefaults?: boolean;
  /** `--faults` in every run, for a service that promises nothing under the other kinds. */
  readonly faults?: string;
  /** `--faults` in a quick run: the kinds that show the bug. */
  readonly quick?: string;
  /** Replaces the short `--outage` and `--late-timeout` of a quick run. */
  readonly quickTimeouts?: readonly string[];
  /** Whether `npm run test:interop` checks the row. */
  readonly isInCi?: boolean;
  /** The number of checks in a row on the same store. */
  readonly checks?: number;
  /** For a bug: its `causeId`. */
  readonly cause?: Cause;
  /** An id in `ADVICE`. A bug must get that fix, and a correct service has followed it. */
  readonly advice?: string;
  /** For a correct service: the names in its guarantee table. */
  readonly effects?: readonly string[];
  /** For a correct service: the cause of an `avoidable-duplicate` that has been confirmed without the checker. */
  readonly avoidable?: Cause;
  readonly hasDeadLetters?: boolean;
  /** What the check must print. */
  readonly output?: RegExp;
}

export interface Service extends Details {
  readonly name: string;
  readonly language: Language;
  /** The file, Go command or main class, followed by its arguments. Empty if `config` has the commands. */
  readonly command: readonly string[];
  /** `error` is exit code 2. */
  readonly expected: 'pass' | 'error' | ViolationKind;
  readonly flags: readonly string[];
}

/** @param name Starts with the language. */
export function row(name: string, command: string, expected: Service['expected'], details: Details): Service {
  const language = name.split('-')[0] as Language;
  return { name, language, command: command.split(' ').filter(Boolean), expected, flags: [], ...details };
}

/** The rows `NAME` and `NAME-fixed` of a program that has a bug unless `SAFE=1` is set. */
export function pair(name: string, command: string, kind: ViolationKind, details: Details): Service[] {
  const flags = [...(details.flags ?? []), '--env', 'SAFE=1'];
  return [row(name, command, kind, details), row(`${name}-fixed`, command, 'pass', { ...details, flags })];
}

export const CONSUMER = ['--topic', 'orders'];
export const COPIER = [...CONSUMER, '--effects-topic', 'invoices'];
export const PRODUCER = ['--send', POST_ORDER, '--effects-topic', 'orders'];
export const PAYMENTS = ['--env', 'PAYMENTS_URL={http}'];
export const HTTP_EFFECTS = ['--effects-http', ...PAYMENTS];
export const PORT = ['--env', 'PORT={port}'];
export const AMOUNT = ['--message', '{"id":"{id}","amount":5}'];
export const AT_LEAST_ONCE = ['--expect', 'at-least-once'];
export const ORDERED = ['--ordered'];
