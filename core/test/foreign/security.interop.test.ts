// Tests each authentication mechanism with third-party clients, and the errors that they report when rejected.
import { writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@platformatic/kafka';
import { Kafka, logLevel, type SASLOptions } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Admin as OwnAdmin } from '../../client/admin/admin.ts';
import { freePorts } from '../../local-cluster/free-ports.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { certificateSpec, forHosts, testAuthority } from '../../ports/test/tls-stores.ts';
import { type ForeignBroker, owned, skipped, startBroker } from './harness.ts';
import { java, kafkaClasspath } from './java.ts';
import { kcat, kcatMissing } from './kcat.ts';

const TOPIC = 'secured';
const PASSWORD = 'a secret, with "quotes" and = signs';
const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
const LISTENERS = ['SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;
const authority = testAuthority();
const alice = authority.issue(certificateSpec('alice'));
const quoted = PASSWORD.replaceAll('"', '\\"');

describe.skipIf(!owned && skipped('security', 'the broker is not ours'))('secured listeners', () => {
  let broker: ForeignBroker;
  let directory: string;
  let ports: number[];
  const at = (listener: (typeof LISTENERS)[number]): string => `127.0.0.1:${ports[LISTENERS.indexOf(listener)]}`;
  const file = (name: string, text = ''): string => {
    const path = join(directory, name);
    if (text !== '') writeFileSync(path, text);
    return path;
  };

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'mqlab-security-'));
    ports = await freePorts(LISTENERS.length);
    const { key, chain } = authority.issue(forHosts('broker'));
    const users = `org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="${quoted}";`;
    broker = await startBroker({
      listeners: LISTENERS.map((name, i) => `${name}://127.0.0.1:${ports[i]}`),
      set: {
        'ssl.keystore.location': file('broker.pem', key + chain),
        'ssl.truststore.location': file('ca.pem', authority.certificate),
        'listener.name.ssl.ssl.client.auth': 'required',
        'sasl.enabled.mechanisms': MECHANISMS.join(','),
        'listener.name.sasl_ssl.plain.sasl.jaas.config': users,
        'listener.name.sasl_plaintext.plain.sasl.jaas.config': users,
        'connection.failed.authentication.delay.ms': 10,
        'delegation.token.secret.key': 'of this cluster',
      },
    });
    file('alice.pem', alice.key + alice.chain);
    file('alice.key', alice.key);
    file('alice.crt', alice.chain);
    const admin = new OwnAdmin(realPorts(), { 'bootstrap.servers': broker.bootstrap });
    await admin.createTopics([{ name: TOPIC, partitions: 1, replicationFactor: 1 }]);
    const scram = MECHANISMS.filter((each) => each !== 'PLAIN');
    await admin.alterUserScramCredentials(
      'alice',
      scram.map((mechanism) => ({ mechanism, password: PASSWORD })),
    );
    await admin.close();
  });
  afterAll(async () => {
    await broker?.dispose();
    await rm(directory, { recursive: true, force: true });
  });

  const tls = { ca: [authority.certificate], key: alice.key, cert: alice.chain };

  describe('kafkajs', () => {
    async function topics(brokers: string, ssl: boolean, sasl?: SASLOptions): Promise<string[]> {
      const kafka = new Kafka({
        brokers: [brokers],
        logLevel: logLevel.NOTHING,
        retry: { retries: 0 },
        ...(ssl ? { ssl: tls } : {}),
        ...(sasl === undefined ? {} : { sasl }),
      });
      const admin = kafka.admin();
      try {
        await admin.connect();
        return await admin.listTopics();
      } finally {
        await admin.disconnect();
      }
    }
    const login = (mechanism: string, password = PASSWORD) =>
      ({ mechanism: mechanism.toLowerCase(), username: 'alice', password }) as SASLOptions;

    test('connects with mutual TLS, PLAIN and SCRAM, and reports a wrong password', async () => {
      expect(await topics(at('SSL'), true)).toEqual([TOPIC]);
      for (const mechanism of MECHANISMS) {
        expect(await topics(at('SASL_PLAINTEXT'), false, login(mechanism))).toEqual([TOPIC]);
        expect(await topics(at('SASL_SSL'), true, login(mechanism))).toEqual([TOPIC]);
        await expect(topics(at('SASL_SSL'), true, login(mechanism, 'wrong'))).rejects.toThrow(
          mechanism === 'PLAIN' ? /Invalid username or password/ : new RegExp(`invalid credentials.*${mechanism}`),
        );
      }
    });
  });

  describe('@platformatic/kafka', () => {
    async function topics(brokers: string, ssl: boolean, mechanism?: string, password = PASSWORD): Promise<string[]> {
      const admin = new Admin({
        clientId: 'p',
        bootstrapBrokers: [brokers],
        retries: 0,
        ...(ssl ? { tls } : {}),
        ...(mechanism === undefined ? {} : { sasl: { mechanism: mechanism as 'PLAIN', username: 'alice', password } }),
      });
      try {
        return await admin.listTopics();
      } finally {
        await admin.close();
      }
    }

    test('connects with mutual TLS, PLAIN and SCRAM, and reports a wrong password', async () => {
      expect(await topics(at('SSL'), true)).toEqual([TOPIC]);
      for (const mechanism of MECHANISMS) {
        expect(await topics(at('SASL_PLAINTEXT'), false, mechanism)).toEqual([TOPIC]);
        expect(await topics(at('SASL_SSL'), true, mechanism)).toEqual([TOPIC]);
        const error = await topics(at('SASL_SSL'), true, mechanism, 'wrong').catch((each: unknown) => each);
        expect(JSON.stringify(chainOf(error))).toContain('SASL');
      }
    });
  });

  describe.skipIf(kcatMissing !== undefined && skipped('kcat', kcatMissing))('kcat', () => {
    const options = (settings: Record<string, string>): string[] =>
      Object.entries(settings).flatMap(([name, value]) => ['-X', `${name}=${value}`]);
    const login = (mechanism: string, password = PASSWORD) => ({
      'sasl.mechanisms': mechanism,
      'sasl.username': 'alice',
      'sasl.password': password,
    });
    const list = (listener: (typeof LISTENERS)[number], settings: Record<string, string>) =>
      kcat([
        ...['-L', '-m', '1', '-b', at(listener)],
        ...options({ 'security.protocol': listener, 'ssl.ca.location': file('ca.pem'), ...settings }),
      ]);

    test('connects with mutual TLS, PLAIN and SCRAM, and reports a wrong password', async () => {
      const certificate = { 'ssl.key.location': file('alice.key'), 'ssl.certificate.location': file('alice.crt') };
      const all = await Promise.all([
        list('SSL', certificate),
        ...MECHANISMS.flatMap((each) => [list('SASL_SSL', login(each)), list('SASL_PLAINTEXT', login(each))]),
      ]);
      for (const { stdout, stderr } of all) expect(stdout, stderr).toContain(`topic "${TOPIC}"`);
      expect((await list('SASL_SSL', login('PLAIN', 'wrong'))).stderr).toContain('Invalid username or password');
    });
  });

  const classpath = kafkaClasspath();
  describe.skipIf('missing' in classpath && skipped('java', classpath.missing))("Kafka's tools", () => {
    const trust = () => `ssl.truststore.type=PEM\nssl.truststore.location=${file('ca.pem')}\n`;
    const login = (mechanism: string, password = quoted) => {
      const module = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule';
      const jaas = `org.apache.kafka.common.security.${module} required \\\n username="alice" \\\n password="${password.replaceAll('\\', '\\\\')}";`;
      return `sasl.mechanism=${mechanism}\nsasl.jaas.config=${jaas}\n`;
    };
    async function topics(listener: (typeof LISTENERS)[number], name: string, text: string): Promise<string> {
      const config = file(`${name}.properties`, `security.protocol=${listener}\n${trust()}${text}`);
      const args = ['--bootstrap-server', at(listener), '--list', '--command-config', config];
      const { stdout, stderr } = await java('topics', args);
      return `${stdout}\n${stderr}`;
    }

    test('kafka-topics connects with mutual TLS, PLAIN and SCRAM, and reports a wrong password or a missing certificate', async () => {
      const certificate = `ssl.keystore.type=PEM\nssl.keystore.location=${file('alice.pem')}\n`;
      expect(await topics('SSL', 'ssl', certificate)).toContain(TOPIC);
      for (const mechanism of MECHANISMS) {
        expect(await topics('SASL_SSL', mechanism, login(mechanism))).toContain(TOPIC);
      }
      expect(await topics('SASL_PLAINTEXT', 'plain', login('PLAIN'))).toContain(TOPIC);
      expect(await topics('SASL_SSL', 'wrong', login('PLAIN', 'wrong'))).toContain('SaslAuthenticationException');
      expect(await topics('SASL_SSL', 'wrong-scram', login('SCRAM-SHA-256', 'wrong'))).toContain(
        'Authentication failed during authentication due to invalid credentials with SASL mechanism SCRAM-SHA-256',
      );
      expect(await topics('SSL', 'nobody', '')).toContain('SslAuthenticationException');
    });

    test('kafka-delegation-tokens creates a token, and kafka-topics authenticates with it', async () => {
      const config = file('token.properties', `security.protocol=SASL_SSL\n${trust()}${login('PLAIN')}`);
      const common = ['--bootstrap-server', at('SASL_SSL'), '--command-config', config];
      const created = await java('delegationTokens', [...common, '--create', '--max-life-time-period', '-1']);
      const [, id, hmac] = /(\S+)\s+(\S+==?)\s+User:alice/.exec(created.stdout) ?? [created.stdout + created.stderr];
      const jaas = `org.apache.kafka.common.security.scram.ScramLoginModule required username="${id}" password="${hmac}" tokenauth="true";`;
      const text = `sasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config=${jaas}\n`;
      expect(await topics('SASL_SSL', 'by-token', text)).toContain(TOPIC);
    });
  });

  test('the broker logs which client was rejected and why, but never a password', () => {
    const log = broker.stderr();
    expect(log).toContain('authentication failed: PLAIN: wrong password for "alice"');
    expect(log).not.toContain(PASSWORD.slice(0, 8));
  });
});

/** The messages of an error and its causes. */
function chainOf(error: unknown): string[] {
  const { message, cause, errors = [] } = error as { message?: string; cause?: unknown; errors?: unknown[] };
  const causes = cause === undefined ? errors : [cause, ...errors];
  return [message ?? '', ...causes.flatMap(chainOf)];
}
