import type { ServerStore } from '../definition.ts';
import { reachOfSql } from '../existing/reach.ts';
import { api } from './api.ts';
import { protocol } from './decoder.ts';

export const clickhouse: ServerStore = {
  name: 'clickhouse',
  port: 9000,
  schemes: /clickhouse|\bch(?=:)/,
  tlsSchemes: ['clickhouses'],
  tlsAdvice: ({ options }) =>
    `remove the ${options.has('secure') ? 'secure' : 'ssl'} option, and use a port without TLS`,
  // Its drivers disagree on the default port of the same scheme.
  whyUnproxied: (text) =>
    /^(\w+:)?(clickhouse[\w+]*|ch)(:\w+)?:\/\/([^/]*@)?([\w.-]+|\[[\da-f:]+\])([/?][^@]*)?$/i.test(text.trim())
      ? 'add the port that the service uses, which is usually 8123 for HTTP or 9000 for the native protocol.'
      : undefined,

  mentions: /click_?house|^CH_/i,
  needsPort: true,
  urlScheme: 'clickhouse',
  images: /clickhouse/,
  tools: /clickhouse-(client|backup)|tabix|\bch-ui/,
  // DB_USER is usually that of the service's other database.
  variablePrefixes: ['CLICKHOUSE_', 'CH_'],
  client: { names: /^clickhouse(-client)?$/, language: 'backslash-sql' },

  protocol,
  // The native port responds to an HTTP request with advice.
  probe: {
    request: Buffer.from('GET / HTTP/1.0\r\n\r\n'),
    matches: (response) => response.includes('is for clickhouse-client program'),
  },
  api,

  reachOf: (request) => reachOfSql(request, true),
  open: async (login) => (await import('./reader.ts')).open(login),
  defaultDatabase: () => 'default',
  idempotence: {
    en: 'Insert into a ReplacingMergeTree with the message id in its ORDER BY, and query it with FINAL. Compute sums from that table, because a materialized view counts every insert.',
    zh: '写入 ReplacingMergeTree 表，把消息 id 放进 ORDER BY，查询时加上 FINAL。汇总值要从这张表计算，因为物化视图会统计每一次插入。',
  },
  readsAllDatabases: true,
};
