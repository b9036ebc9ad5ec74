// Builds and checks the RabbitMQ programs.

import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { Missing } from '@mqlab/bench/common/toolchains/build.ts';
import type { Role } from '../../../../catalog/client-defaults/recorded-checks.ts';
import type { FaultKind } from '../../../service/faults/list.ts';
import { buildPrograms, type Language, type Launcher } from '../../harness/programs.ts';
import { POST_ORDER, runCheck } from '../../harness/run-check.ts';
import { COLUMNS, LIMITS, type RabbitmqClient } from './clients.ts';
import type { RabbitmqCheck, RabbitmqRow } from './recorded.ts';

const FLAGS: Readonly<Record<Role, readonly string[]>> = {
  consumer: ['--effects-http', '--env', 'PAYMENTS_URL={http}'],
  producer: ['--send', POST_ORDER, '--effects-queue', 'orders', '--env', 'PORT={port}'],
};
const DEFAULTS = join(import.meta.dirname, '..');
const SPRING_SOURCES = [join(DEFAULTS, 'jvm'), join(DEFAULTS, '../../../study/questions/25-rabbitmq')];

/** Spring AMQP has its own class path. The other programs are stored with Kafka's. */
export function buildRabbitmqPrograms(language: Language): Promise<Launcher | Missing> {
  return buildPrograms(language === 'spring' ? import.meta.dirname : DEFAULTS, language, SPRING_SOURCES);
}

interface Setup {
  readonly client: RabbitmqClient;
  readonly role: Role;
  readonly launcher: Launcher;
  /** Returns the URL of an unused virtual host. */
  readonly nextUrl: () => string;
  /** The directory for logs and reports. */
  readonly logs: string;
  /** Replaces `LIMITS`. */
  readonly limits?: readonly string[];
}

/** @throws If the check prints no verdict. */
export async function checkProgram(setup: Setup, isSafe: boolean, kinds: readonly FaultKind[]): Promise<RabbitmqCheck> {
  const { client, role, launcher, nextUrl, logs, limits = LIMITS } = setup;
  const title = `${client.name} ${role} ${isSafe ? 'changed' : `defaults ${kinds}`}`;
  const env = [`ROLE=${role}`, `SAFE=${Number(isSafe)}`, 'PYTHONDONTWRITEBYTECODE=1'].flatMap((each) => [
    '--env',
    each,
  ]);
  // mqlab restarts only a server that it has started.
  const server = kinds.includes('broker-restart') ? 'rabbitmq' : nextUrl();
  const { verdict, violations, faults, broker, seconds, log } = await runCheck(
    ['--broker', server, ...FLAGS[role], ...env, ...limits, '--expect', 'at-least-once', '--faults', kinds.join()],
    launcher((isSafe && client.safeProgram) || client.program),
    mkdtempSync(join(logs, `${title.replace(/\W+/g, '-')}-`)),
  );
  if (verdict === 'error' || faults === undefined) throw new Error(`The check printed no verdict. See ${log}`);
  const found = violations.map(({ kind, fault, causeId }) => `${kind} (${fault}, ${causeId})`);
  console.log(`${title}: ${[verdict, ...found].join(' ')}, ${seconds} s`);
  return {
    kinds,
    verdict,
    violations: violations.map(({ kind, fault, causeId, reproduced, attempts }) => ({
      kind,
      fault,
      causeId,
      reproduced,
      attempts,
    })),
    faults: { tried: faults.tried, total: faults.total },
    broker: /RabbitMQ \d+(\.\d+)+/.exec(broker ?? '')?.[0] ?? 'RabbitMQ',
  };
}

export async function checkRow(setup: Setup): Promise<RabbitmqRow> {
  const { client, role } = setup;
  const allFaults = COLUMNS[role].flatMap(({ faults }) => faults);
  const withChange = await checkProgram(setup, true, allFaults);
  const defaults: RabbitmqCheck[] = [];
  for (const { faults } of COLUMNS[role]) defaults.push(await checkProgram(setup, false, faults));
  const date = new Date().toISOString().slice(0, 10);
  return { client: client.name, version: client.version, role, date, defaults, withChange };
}
