import { http } from '../../protocols/http.ts';
import type { ServerStore } from '../definition.ts';
import { api } from './api.ts';

/** Also OpenSearch. */
export const elasticsearch: ServerStore = {
  name: 'elasticsearch',
  port: 9200,
  schemes: /elasticsearch|opensearch/,

  mentions: /elastic_?search|opensearch|(^|_)elastic(_|$)|^ES(_(UR[LI]|HOST|NODE|ADDR|ENDPOINT|USER|PASS|API_KEY)|$)/i,
  urlScheme: 'http',
  images: /elasticsearch(-oss)?|opensearch/,
  tools: /opensearch-dashboards|cerebro|elasticvue/,
  variablePrefixes: [
    'SPRING_ELASTICSEARCH_',
    'QUARKUS_ELASTICSEARCH_',
    'ELASTICSEARCH_',
    'OPENSEARCH_',
    'ELASTIC_',
    'ES_',
  ],

  protocol: http,
  api,

  open: async (login) => (await import('./reader.ts')).open(login),
  openGuard: async (login, context) => (await import('./guard.ts')).openGuard(login, context),
  readsOnlyWrites: true,
  login: (_, variable) => ({ database: undefined, token: variable('API_KEY') }),
  idempotence: {
    en: 'Use the message id as the _id of the document. For a counter, keep the processed ids in its document, and check them in the update script.',
    zh: '用消息 id 作为文档的 _id。如果是计数器，把已处理的 id 存在同一个文档里，并在更新脚本中判断。',
  },
  readsAllDatabases: true,
};
