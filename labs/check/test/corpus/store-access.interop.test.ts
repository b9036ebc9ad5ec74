// How `mqlab check` logs in to a database, and what it says when it cannot rely on what it reads.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import mysql from 'mysql2/promise';
import { afterAll, describe, type TestContext, test } from 'vitest';
import { skipped } from '../../../../core/test/foreign/harness.ts';
import { directoryFor } from '../../service/test/checks.ts';
import { runCheck } from '../harness/run-check.ts';
import { AMOUNT, CONSUMER } from './rows/row.ts';
import { execute, Stores, whyNoStore } from './stores.ts';

const PASSWORDS = { service: 'svc-Tr0ub4dor', reader: 'ro-c0rrectHorse' };
const stores = new Stores();
afterAll(() => stores.close());

function loginAs(address: string, username: string, password = ''): string {
  return Object.assign(new URL(address), { username, password }).href;
}

async function check(context: TestContext, program: string, database: string, ...more: string[]) {
  const directory = directoryFor(context);
  const flags = [...CONSUMER, ...AMOUNT, '--dependency', `DATABASE_URL=${database}`, '--faults', 'duplicate', ...more];
  const outcome = await runCheck(flags, [process.execPath, join(import.meta.dirname, 'node', program)], directory);
  // The first line of the log is the command.
  return { ...outcome, directory, output: readFileSync(outcome.log, 'utf8').replace(/.*\n/, '') };
}

function isMissing(store: 'mariadb' | 'postgres'): boolean {
  const missing = whyNoStore(store);
  return missing !== null && skipped(`access to ${store}`, missing);
}

describe.skipIf(isMissing('mariadb'))('mqlab check with MariaDB', { concurrent: true }, () => {
  /** @param readable The tables that the reader may read. */
  async function openWithUsers(context: TestContext, readable: string) {
    const { address } = await stores.open('mariadb', directoryFor(context), true);
    const name = new URL(address).pathname.slice(1);
    const admin = await mysql.createConnection({ uri: address, multipleStatements: true });
    await admin
      .query(`
        CREATE TABLE invoices (pk serial PRIMARY KEY, order_id varchar(64) NOT NULL UNIQUE);
        GRANT ALL ON ${name}.* TO ${name}_app IDENTIFIED BY '${PASSWORDS.service}';
        GRANT SELECT ON ${name}.${readable} TO ${name}_reader IDENTIFIED BY '${PASSWORDS.reader}'`)
      .finally(() => admin.end());
    const service = loginAs(address, `${name}_app`, PASSWORDS.service);
    return { service, reader: (password: string) => `DATABASE_URL=${loginAs(address, `${name}_reader`, password)}` };
  }

  test('finds a duplicate through a read-only --reader login, and no output, report or token contains a password', async (context) => {
    const { expect } = context;
    const { service, reader } = await openWithUsers(context, '*');
    const flags = ['--reader', reader(PASSWORDS.reader), '--junit', 'junit.xml'];
    const { violations, output, directory } = await check(context, 'mariadb-child-rows.mjs', service, ...flags);
    expect(violations, output).toMatchObject([{ kind: 'duplicated', effect: 'invoice_lines' }]);
    const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter(
      (each) => each.isFile() && each.name !== 'check.log',
    );
    expect(files.map(({ name }) => name)).toEqual(
      expect.arrayContaining(['junit.xml', expect.stringMatching(/\.html$/)]),
    );
    const decoded = violations[0]!.replay.split(/[^\w-]/).map((part) => Buffer.from(part, 'base64url').toString());
    const texts = [output, ...decoded, ...files.map((each) => readFileSync(join(each.parentPath, each.name), 'utf8'))];
    for (const password of Object.values(PASSWORDS)) expect(texts.join()).not.toContain(password);
  });

  test('exits with 2 and "Access denied" if the --reader password is wrong', async (context) => {
    const { service, reader } = await openWithUsers(context, '*');
    const { exitCode, output } = await check(
      context,
      'mariadb-child-rows.mjs',
      service,
      '--reader',
      reader('outdated'),
    );
    context.expect(output).toMatch(/DATABASE_URL.*Access denied/s);
    context.expect(output).not.toContain('outdated');
    context.expect(exitCode).toBe(2);
  });

  test('exits with 2 if the service writes a table that the --reader user cannot read', async (context) => {
    const { service, reader } = await openWithUsers(context, 'invoices');
    const flags = ['--reader', reader(PASSWORDS.reader)];
    const { exitCode, output } = await check(context, 'mariadb-child-rows.mjs', service, ...flags);
    context.expect(output).toMatch(/invoice_lines.*(denied|privilege)/s);
    context.expect(exitCode).toBe(2);
  });
});

describe.skipIf(isMissing('postgres'))('mqlab check with PostgreSQL', { concurrent: true }, () => {
  async function openWithAccounts(context: TestContext): Promise<string> {
    const { address } = await stores.open('postgres', directoryFor(context), false);
    await execute(address, 'CREATE TABLE accounts (name text PRIMARY KEY, balance numeric(12, 2) NOT NULL)');
    return address;
  }

  test('exits with 2 if the --reader user lacks the SELECT privilege on a table', async (context) => {
    const address = await openWithAccounts(context);
    await execute(address, 'CREATE USER auditor; GRANT SELECT ON inbox TO auditor');
    const flags = ['--reader', `DATABASE_URL=${loginAs(address, 'auditor')}`];
    const { exitCode, output } = await check(context, 'postgres-counter.mjs', address, ...flags);
    context.expect(output).toMatch(/accounts: the user lacks the SELECT privilege/);
    context.expect(exitCode).toBe(2);
  });

  test('exits with 2 if another program is writing to the database', async (context) => {
    const address = await openWithAccounts(context);
    let write = Promise.resolve();
    const timer = setInterval(() => {
      write = write.then(() => execute(address, 'UPDATE accounts SET balance = balance + 1'));
    }, 200);
    const { exitCode, output } = await check(context, 'postgres-counter.mjs', address).finally(() =>
      clearInterval(timer),
    );
    await write;
    context.expect(output).toMatch(/Another program is writing to the database: accounts changed/);
    context.expect(exitCode).toBe(2);
  });
});
