import { http } from '../../protocols/http.ts';
import type { ServerStore } from '../definition.ts';
import { api } from './api.ts';

/** Any server with the API of Amazon S3. The port is MinIO's. */
export const s3: ServerStore = {
  name: 's3',
  port: 9000,
  // An s3:// URL names a bucket, and no server.
  schemes: /minio/,

  mentions: /(^|_)(s3|minio)(_?(endpoint(_url)?|host|address)|$)$|^minio_url$|^AWS_ENDPOINT(_URL)?$/i,
  needsPort: true,
  urlScheme: 'http',
  images: /minio|seaweedfs|localstack|s3mock|garage|rustfs/,
  tools: /minio\/mc|aws-cli/,
  variablePrefixes: ['S3_', 'MINIO_', 'SPRING_CLOUD_AWS_CREDENTIALS_', 'AWS_S3_', 'AWS_'],

  protocol: http,
  api,

  open: async (login) => (await import('./reader.ts')).open(login),
  openGuard: async (login, context) => (await import('./guard.ts')).openGuard(login, context),
  readsOnlyWrites: true,
  login: ({ user, password, database, options }, variable) => ({
    user: user ?? variable('ACCESS_KEY_ID', 'ACCESS_KEY', 'ROOT_USER', 'USER'),
    password: password ?? variable('SECRET_ACCESS_KEY', 'SECRET_KEY', 'ROOT_PASSWORD', 'PASSWORD'),
    token: user === undefined ? variable('SESSION_TOKEN') : undefined,
    region: options.get('region') ?? variable('REGION', 'DEFAULT_REGION'),
    database: database?.split('/')[0] || variable('BUCKET', 'BUCKET_NAME'),
  }),
  idempotence: {
    en: 'Write one object for each message, with its id as the key. With batches, let the readers remove duplicates by id.',
    zh: '每条消息写一个对象，并用消息 id 作为对象的 key。如果按批写入，就由读取方按 id 去重。',
  },
  readsAllDatabases: true,
};
