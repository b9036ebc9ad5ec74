import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeBootstrapFile } from '../broker/bootstrap-file.ts';
import type { Ports } from '../ports/ports.ts';
import { CertificateAuthority } from '../ports/real/tls/certificates.ts';
import { SCRAM_ITERATIONS_MIN, SCRAM_SHA_512, saltedPasswordOf, scramCredential } from '../security/scram.ts';
import { type ClusterLayout, type ClusterNode, SECURE_LISTENER } from './cluster-layout.ts';

/**
 * Generates DATA/security for `mqlab cluster --secure`: a CA, a certificate per node, users with random passwords, and
 * client configs. Clients and brokers use SASL_SSL with SCRAM-SHA-512. Controllers use mutual TLS.
 *
 *     client.properties       user admin, for Kafka's tools and mqlab
 *     app.properties          user app, which has no permissions once an authorizer is enabled
 *     librdkafka.conf         user admin, for kcat -F
 *     nodes.properties        settings for all nodes
 *     node-N.pem, ca.pem      certificates
 *
 * Invariant: files with a password or key are readable only by their owner, and no password appears on a command line.
 */
const FOLDER = 'security';
const OWNER_ONLY = 0o600;
const YEARS_10 = 3650;
const HOSTS = ['localhost', '127.0.0.1', '::1'];
const ORGANIZATION = 'mqlab cluster';
const PASSWORD_BYTES = 18;
const SALT_BYTES = 16;
const USERS = ['admin', 'app', 'broker'] as const;
const MODULE = 'org.apache.kafka.common.security.scram.ScramLoginModule';

const certificateOf = (data: string, { id }: ClusterNode): string => join(data, FOLDER, `node-${id}.pem`);
export const clientFile = (data: string): string => join(data, FOLDER, 'client.properties');

/** `nodeFolder` returns the formatted log directory of a node. */
export async function makeSecurity(
  data: string,
  layout: ClusterLayout,
  { files, random, clock }: Ports,
  nodeFolder: (node: ClusterNode) => string,
): Promise<void> {
  const folder = join(data, FOLDER);
  if (existsSync(join(folder, 'nodes.properties'))) return;
  mkdirSync(folder, { recursive: true });
  const write = (name: string, text: string, mode = OWNER_ONLY): void =>
    writeFileSync(join(folder, name), text, { mode });
  const wish = { organization: ORGANIZATION, validFrom: new Date(clock.now() - 60_000), days: YEARS_10 };
  const authority = CertificateAuthority.create({ ...wish, name: 'authority' });
  write('ca.pem', authority.certificate, 0o644);
  write('ca.key', authority.key);
  for (const node of layout.nodes) {
    const { key, chain } = authority.issue({ ...wish, name: `node-${node.id}`, hosts: [...HOSTS, node.host] });
    writeFileSync(certificateOf(data, node), key + chain, { mode: OWNER_ONLY });
  }
  const passwords = new Map(USERS.map((name) => [name, random.bytes(PASSWORD_BYTES).toString('base64url')]));
  const records = [...passwords].map(([name, password]) => {
    const salt = random.bytes(SALT_BYTES);
    const salted = saltedPasswordOf(SCRAM_SHA_512, password, salt, SCRAM_ITERATIONS_MIN);
    const credential = scramCredential(SCRAM_SHA_512, salted, salt, SCRAM_ITERATIONS_MIN);
    return { kind: 'userScramCredential', name, mechanism: SCRAM_SHA_512.type, ...credential } as const;
  });
  for (const node of layout.nodes) {
    if (node.isController) await writeBootstrapFile(files, nodeFolder(node), clock.now(), records);
  }
  for (const [file, name] of [
    ['client.properties', 'admin'],
    ['app.properties', 'app'],
  ] as const) {
    write(file, clientProperties(jaasOf(name, passwords.get(name)!), authority.certificate));
  }
  write('librdkafka.conf', librdkafka(data, passwords.get('admin')!));
  // Written last, because its presence marks the directory as complete.
  write('nodes.properties', propertiesText(nodeSettings(passwords.get('broker')!)));
}

const jaasOf = (name: string, password: string): string =>
  `${MODULE} required username="${name}" password="${password}";`;

/** Returns the security settings that all nodes share. */
export function nodeSettings(password: string): Record<string, string> {
  return {
    'sasl.enabled.mechanisms': SCRAM_SHA_512.mechanism,
    'sasl.mechanism.inter.broker.protocol': SCRAM_SHA_512.mechanism,
    [`listener.name.${SECURE_LISTENER.toLowerCase()}.scram-sha-512.sasl.jaas.config`]: jaasOf('broker', password),
    'listener.name.controller.ssl.client.auth': 'required',
  };
}

/** Returns `super.users`: the administrator and the nodes. */
export function superUsers({ nodes }: ClusterLayout): string {
  return ['User:admin', 'User:broker', ...nodes.map(({ id }) => `User:CN=node-${id},O=${ORGANIZATION}`)].join(';');
}

/** The CA certificate is inline, so that the file can be copied elsewhere. */
function clientProperties(jaas: string, certificate: string): string {
  return propertiesText({
    'security.protocol': SECURE_LISTENER,
    'sasl.mechanism': SCRAM_SHA_512.mechanism,
    'sasl.jaas.config': jaas,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': certificate.trim().replaceAll('\n', '\\n'),
  });
}

function librdkafka(data: string, password: string): string {
  return propertiesText({
    'security.protocol': SECURE_LISTENER,
    'sasl.mechanisms': SCRAM_SHA_512.mechanism,
    'sasl.username': 'admin',
    'sasl.password': password,
    'ssl.ca.location': join(data, FOLDER, 'ca.pem'),
  });
}

const propertiesText = (settings: Readonly<Record<string, string>>): string =>
  Object.entries(settings)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');

/** The file with the settings of all nodes. */
export const nodesFile = (data: string): string => join(data, FOLDER, 'nodes.properties');

/** Returns the security settings of one node. They are computed on each start, so the data directory can be moved. */
export function securityProperties(data: string, node: ClusterNode): Record<string, string> {
  return {
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': certificateOf(data, node),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': join(data, FOLDER, 'ca.pem'),
  };
}

/** Updates the CA path in librdkafka.conf, in case the data directory has moved. */
export function renewPaths(data: string): void {
  const path = join(data, FOLDER, 'librdkafka.conf');
  if (!existsSync(path)) return;
  const text = readFileSync(path, 'utf8');
  const renewed = text.replace(/^ssl\.ca\.location=.*$/m, () => `ssl.ca.location=${join(data, FOLDER, 'ca.pem')}`);
  if (renewed !== text) writeFileSync(path, renewed, { mode: OWNER_ONLY });
}
