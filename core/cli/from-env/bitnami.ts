/** What Bitnami's image adds to its `KAFKA_CFG_*` settings: defaults, SASL users and TLS stores. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { controllerNamesOf } from '../../broker/config/quorum-config.ts';
import { ConfigValues } from '../../broker/config/values.ts';
import { UsageError } from '../../support/usage-error.ts';
import { addUsers, type ScramUser } from './bitnami-users.ts';
import { listenersWith, listenersWithSasl, listenersWithTls, supply } from './secure-listeners.ts';
import { readSecret, type Settings, type Variables } from './variables.ts';

const OF_BITNAMI =
  /^(?:KAFKA_(?:CFG_|KRAFT_|TLS_|ENABLE_KRAFT|CLIENT_USERS|BROKER_USER|INTER_BROKER_USER)|ALLOW_PLAINTEXT_LISTENER)/;
/** These configure ZooKeeper, the image's client files, and the formatting that the broker does automatically. */
const WITHOUT_EFFECT =
  /^KAFKA_(?:ENABLE_KRAFT|SKIP_KRAFT_STORAGE_INIT|CLIENT_LISTENER(?:_NAME)?|CLIENT_SASL_MECHANISM|ZOOKEEPER_(?:PROTOCOL|USER|PASSWORD|TLS_\w+))$/;
const CERTS = ['/bitnami/kafka/config/certs', '/opt/bitnami/kafka/config/certs'];

/** From the server.properties that the image starts with. */
const DEFAULTS: readonly string[] = [
  'offsets.topic.replication.factor',
  'transaction.state.log.replication.factor',
  'transaction.state.log.min.isr',
  'share.coordinator.state.topic.replication.factor',
  'share.coordinator.state.topic.min.isr',
];

export class Bitnami {
  private readonly taken = new Map<string, string>();

  /** Returns null if no variable is specific to this image. */
  static of(variables: Variables): Bitnami | null {
    return variables.names(OF_BITNAMI).length > 0 ? new Bitnami(variables) : null;
  }

  private constructor(variables: Variables) {
    const take = (name: string, ...formerNames: string[]): void => {
      const value = variables.take(name, ...formerNames);
      if (value !== undefined) this.taken.set(name, value);
    };
    variables.take(...variables.names(WITHOUT_EFFECT));
    take('KAFKA_CLIENT_USERS', 'KAFKA_BROKER_USER');
    take('KAFKA_CLIENT_PASSWORDS', 'KAFKA_BROKER_PASSWORD');
    for (const role of ['INTER_BROKER', 'CONTROLLER'])
      for (const part of ['USER', 'PASSWORD']) take(`KAFKA_${role}_${part}`);
    const ofTls = variables.names(/^KAFKA_TLS_(?:TYPE|TRUSTSTORE_FILE|(?:\w+_)?CLIENT_AUTH)$/);
    for (const name of [...ofTls, 'KAFKA_CERTIFICATE_PASSWORD', 'KAFKA_CERTS_DIR', 'ALLOW_PLAINTEXT_LISTENER'])
      take(name);
  }

  addDefaults(settings: Settings): void {
    for (const name of DEFAULTS) supply(settings, name, '1');
    const isInternal = listenersWith(settings, () => true).includes('INTERNAL');
    if (isInternal && !settings.has('security.inter.broker.protocol'))
      supply(settings, 'inter.broker.listener.name', 'INTERNAL');
    if (listenersWithSasl(settings).length === 0) return;
    supply(settings, 'sasl.enabled.mechanisms', 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512');
    for (const listener of listenersWithSasl(settings)) {
      if (!controllerNamesOf(new ConfigValues(settings)).has(listener)) continue;
      const name = `listener.name.${listener.toLowerCase()}.sasl.enabled.mechanisms`;
      supply(settings, name, settings.get('sasl.mechanism.controller.protocol'));
    }
  }

  addTls(settings: Settings): void {
    const [open] = listenersWith(settings, (protocol) => protocol === 'PLAINTEXT');
    if (open !== undefined && /^(?:no|false|0)$/i.test(this.taken.get('ALLOW_PLAINTEXT_LISTENER') ?? ''))
      throw new UsageError(`ALLOW_PLAINTEXT_LISTENER forbids the PLAINTEXT listener ${open}`);
    const listeners = listenersWithTls(settings);
    if (listeners.length === 0) return;
    supply(settings, 'ssl.client.auth', this.taken.get('KAFKA_TLS_CLIENT_AUTH') ?? 'required');
    for (const listener of listeners) {
      const own = this.taken.get(`KAFKA_TLS_${listener}_CLIENT_AUTH`);
      supply(settings, `listener.name.${listener.toLowerCase()}.ssl.client.auth`, own);
    }
    const directory = this.taken.get('KAFKA_CERTS_DIR') ?? CERTS.find((each) => existsSync(each)) ?? CERTS[1]!;
    const isPem = this.taken.get('KAFKA_TLS_TYPE')?.toUpperCase() === 'PEM';
    const password = this.taken.get('KAFKA_CERTIFICATE_PASSWORD');
    const has = (store: string): boolean =>
      [...settings.keys()].some((name) => new RegExp(`ssl\\.${store}\\.(?:location|key|certificates)$`).test(name));
    supply(settings, 'ssl.key.password', password);
    if (!has('truststore')) {
      const path = join(directory, `kafka.truststore.${isPem ? 'pem' : 'jks'}`);
      settings.set('ssl.truststore.location', this.taken.get('KAFKA_TLS_TRUSTSTORE_FILE') ?? path);
    }
    if (!has('keystore') && isPem) {
      settings.set('ssl.keystore.key', readSecret('KAFKA_CERTS_DIR', join(directory, 'kafka.keystore.key')));
      settings.set(
        'ssl.keystore.certificate.chain',
        readSecret('KAFKA_CERTS_DIR', join(directory, 'kafka.keystore.pem')),
      );
    } else if (!has('keystore')) settings.set('ssl.keystore.location', join(directory, 'kafka.keystore.jks'));
    for (const store of ['keystore', 'truststore']) {
      if (isPem) supply(settings, `ssl.${store}.type`, 'PEM');
      else supply(settings, `ssl.${store}.password`, password);
    }
  }

  /** Adds the JAAS settings that are missing, and returns the SCRAM users of a new cluster. */
  addUsers(settings: Settings, warnings: string[]): ScramUser[] {
    return addUsers(settings, this.taken, warnings);
  }
}
