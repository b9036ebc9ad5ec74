/** The gate only reads files. No address here is connected to. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { STUB_PASSWORD } from '../../discovery/mail/mentions.ts';
import type { ServiceCheck } from '../../options.ts';
import { fromCompose } from '../../setup/compose.ts';
import { settingsOf } from '../../setup/settings.ts';
import { passGate } from './gate.ts';

type Texts = Record<string, string>;

const [HOST, PORT] = ['{smtp.host}', '{smtp.port}'];
const LOCAL = { '.env': 'SMTP_HOST=localhost\nSMTP_PORT=4025' };

function optionsWith(files: Texts): ServiceCheck {
  const cwd = mkdtempSync(join(tmpdir(), 'mqlab-mail-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  return { cwd, command: ['python', 'app.py'], topic: 'orders' };
}

async function envOf(files: Texts, options: ServiceCheck = {}): Promise<Texts> {
  return (await passGate(settingsOf({ isolate: false, ...optionsWith(files), ...options }), {})).services[0]!.env;
}

test.for<[string, Texts]>([
  ['EMAIL_HOST=a.invalid EMAIL_USE_TLS=True', { EMAIL_HOST: HOST, EMAIL_PORT: PORT, EMAIL_USE_TLS: 'False' }],
  ['MAIL_SERVER=a.invalid MAIL_PORT=2525 MAIL_DB_SSL=true', { MAIL_SERVER: HOST, MAIL_PORT: PORT }],
  ['Smtp__Host=a.invalid Smtp__EnableSsl=true', { Smtp__Host: HOST, Smtp__Port: PORT, Smtp__EnableSsl: 'false' }],
  ['SES_HOST=a.invalid SES_PORT=587', { SES_HOST: HOST, SES_PORT: PORT }],
  ['SMTP_HOST_2=a.invalid SMTP_PORT_2=2525', { SMTP_HOST_2: HOST, SMTP_PORT_2: PORT }],
  ['SMTP_BACKUP_HOST=a.invalid', { SMTP_BACKUP_HOST: HOST, SMTP_BACKUP_PORT: PORT }],
  ['MAIL=127.0.0.1:4025', { MAIL: '{smtp}' }],
  [
    'DSN=smtps://me@x:pw@a.invalid?secure=true&pool=true',
    { DSN: `smtp://me@x:${STUB_PASSWORD}@{smtp}?secure=false&pool=true` },
  ],
  [
    'SMTP_SERVICE=gmail SMTP_PASS=pw GMAIL_APP_PASSWORD=pw',
    { SMTP_PASS: STUB_PASSWORD, GMAIL_APP_PASSWORD: STUB_PASSWORD },
  ],
  ['EMAIL_HOST_PASSWORD=pw SMTP_API_KEY=pw', { EMAIL_HOST_PASSWORD: STUB_PASSWORD, SMTP_API_KEY: STUB_PASSWORD }],
  ['SES_HOST=a.invalid SES_PORT=587 SES_PASSWORD=pw', { SES_HOST: HOST, SES_PORT: PORT, SES_PASSWORD: STUB_PASSWORD }],
  ['MAIL_DB_PASSWORD=pw MAIL_IMAP_PASSWORD=pw EMAIL_ENCRYPTION_KEY=pw MAIL_PASSWORD=null MAIL_BYPASS=all', {}],
  ['MAIL=/var/mail/me EMAIL_ADDRESS=a@x EMAIL_SERVICE_ADDR=email:8080 MAIL_DB_HOST=db IMAGE=node:25', {}],
  ['MAIL_HOST=a.invalid MAIL_PORT=993 MAIL_URL=https://a.invalid MAILHOG_API_HOST=mailhog:8025 DAILY_MAIL=08:30', {}],
])('the gate overrides %s with %j', async ([text, env]) => {
  expect(await envOf({ '.env': text.replaceAll(' ', '\n') })).toEqual(env);
});

test("the gate replaces Spring's mail server, and turns its TLS off", async () => {
  const text = 'spring.mail.host=a.invalid\nspring.mail.properties.mail.smtp.starttls.required=true';
  expect(await envOf({ 'application.properties': text })).toMatchObject({
    SPRING_MAIL_HOST: HOST,
    SPRING_MAIL_PORT: PORT,
    SPRING_MAIL_PROPERTIES_MAIL_SMTP_STARTTLS_REQUIRED: 'false',
  });
});

test('the gate replaces a default in the script', async () => {
  const files = { 'app.py': 'os.environ.get("SMTP_HOST", "a.invalid")' };
  expect(await envOf(files)).toEqual({ SMTP_HOST: HOST, SMTP_PORT: PORT });
});

test('the gate replaces a mail server beside declared dependencies and effects', async () => {
  const env = await envOf(LOCAL, { dependencies: { DB: '127.0.0.1:1' }, effectsTopic: 'rows' });
  expect(env).toEqual({ SMTP_HOST: HOST, SMTP_PORT: PORT });
});

test('{smtp} is a URL in a variable that is named as one', async () => {
  expect(await envOf({}, { env: { A: '{smtp}', A_URL: '{smtp}' } })).toEqual({ A: '{smtp}', A_URL: 'smtp://{smtp}' });
});

test.for<ServiceCheck>([
  { ignore: '127.0.0.1:4025' },
  { effects: 'cat mails' },
  { effects: 'cat mails', env: { SMTP_PORT: '4025' } },
  { dependencies: { MAIL: '127.0.0.1:1' }, env: { SMTP_PORT: '{MAIL.port}' } },
  { dependencies: { MAIL: '127.0.0.1:1' }, dependencyPorts: { MAIL: 4025 } },
])("the user's own catcher and its password stay with %j", async (options) => {
  expect(await envOf({ '.env': `${LOCAL['.env']}\nSMTP_PASSWORD=pw` }, options)).toEqual(options.env ?? {});
});

test.for<[Texts, ServiceCheck]>([
  [{}, { dependencies: { MAIL: 'smtp://a.invalid:2525' } }],
  [{}, { dependencies: { MAIL: 'a.invalid:587' } }],
  [{}, { command: 'app --smtp-host a.invalid' }],
  [{ '.env': 'SMTP_HOST=a.invalid', 'app.py': 'load_dotenv(override=True)' }, {}],
  [{ '.env': 'SMTP_HOST=localhost\nSMTP_PORT=4025', 'app.py': 'load_dotenv(override=True)' }, {}],
  [{ 'conf.py': 'EMAIL_HOST = "a.invalid"' }, { env: { DJANGO_SETTINGS_MODULE: 'conf' } }],
])('the gate refuses %j with %j', async ([files, options]) => {
  await expect(envOf(files, options)).rejects.toThrow('could send real mail');
});

test('--init replaces the catcher of a Compose project, which need not publish its port', async () => {
  const app = { build: '.', environment: { MAIL_HOST: 'inbox', MAIL_PORT: 1025 } };
  const services = { app, inbox: { image: 'axllent/mailpit' } };
  const composed = await fromCompose(optionsWith({ 'compose.yaml': JSON.stringify({ services }) }), {}, {});
  expect(composed?.options.env).toEqual({ MAIL_HOST: HOST, MAIL_PORT: PORT });
  expect(composed?.found.join()).toContain('delivers nothing');
});
