/** ClickHouse's HTTP interface. The `query` parameter and the body together are a statement, followed by its data. */

import { attempt } from '@mqlab/core/support/errors.ts';
import {
  type ApiError,
  type HttpApi,
  type HttpRequest,
  httpResponse,
  type Operation,
} from '../../protocols/http-api.ts';
import { canFail, type HttpResponse, type ServerSettings } from '../../protocols/protocol.ts';
import { withTable } from '../../protocols/sql.ts';
import { BINARY, type Mask, ResponseText } from '../../protocols/text.ts';
import { acknowledgementOf, keepSession } from './async-insert.ts';
import { type Block, readBlock, textOfBlock } from './block.ts';
import { Input } from './bytes.ts';
import { decompressAll, readCompressed, readLz4Frame } from './compression.ts';
import { type ClickhouseError, ERRORS } from './errors.ts';
import { dataStartOf, describeQuery, statementOf } from './statement.ts';

export const api: HttpApi = {
  isOwn: ({ status, body }) => status === 200 && body.toString() === 'Ok.\n',
  operationOf: (request, mask, settings = new Map()) =>
    attempt(() => operationOf(request, settings, mask)) ?? UNDECODABLE,
};

/** No table has this name, so the write is reported as unaccounted for. */
const UNDECODABLE: Operation = { role: 'unknown', accesses: [{ kind: 'insert', name: '(an undecodable request)' }] };
const FORM_FIELD = /; name="(query|param_[^"]*)"(?:\r\n[^\r]+)*\r\n\r\n(.*?)\r\n--[\w-]{16}/gs;

function operationOf(request: HttpRequest, server: ServerSettings, mask?: Mask): Operation {
  const { query, headers } = request;
  const content = contentOf(request, query.get('decompress'));
  const isForm = /^multipart\//i.test(headers.get('content-type') ?? '');
  const fields = new URLSearchParams(query);
  if (isForm) for (const [, name, value] of content.toString().matchAll(FORM_FIELD)) fields.set(name!, value!);
  const all = Buffer.concat([Buffer.from(`${fields.get('query') ?? ''}\n`), ...(isForm ? [] : [content])]);
  const dataStart = dataStartOf(all.toString('latin1'));
  const start = dataStart ?? all.length;
  const sql = all
    .toString('utf8', 0, start)
    .replace(/\{(\w+) ?: ?Identifier\}/g, (_, name) => `\`${fields.get(`param_${name}`)}\``)
    .trim();
  if (sql === '') return { role: 'session' };
  const database = query.get('database') || headers.get('x-clickhouse-database') || undefined;
  const statement = statementOf(sql, database);
  if (BINARY.test(statement.shape)) return UNDECODABLE;
  const data = all.subarray(start + /^ *\r?\n?/.exec(all.toString('latin1', start, start + 64))![0].length);
  const isNative = /\bformat\s+native$/i.test(sql);
  const description = describeQuery(statement, (isNative && blocksOf(data)) || data.toString(), mask);
  const parameters = [...fields].flatMap(([name, value]) => (name.startsWith('param_') ? value : []));
  const user = userOf(request);
  const scope = `session ${user} ${query.get('session_id')}`;
  const context = { server, user, session: server.get(scope), request: Object.fromEntries(query) };
  const acknowledgement = dataStart === undefined ? {} : acknowledgementOf(statement, context);
  const errors = ERRORS.filter((each) => canFail(each, statement, false)).map((each) =>
    apiErrorOf(withTable(each, statement)),
  );
  return {
    ...description,
    ...acknowledgement,
    text: [description.text, ...parameters].join('\n'),
    database,
    errors: acknowledgement.unacknowledged
      ? errors.map((each) => ({ ...each, response: () => queued(query) }))
      : errors,
    outcomeOf(response) {
      const result = attempt(() => contentOf(response, query.get('compress'))) ?? response.body;
      // After progress headers, the status of a failed query is 200.
      const code =
        response.headers.get('x-clickhouse-exception-code') ??
        /^Code: (\d+)[.,]/.exec(result.toString('latin1', 0, 20))?.[1];
      if (code !== undefined) return { outcome: `error ${code}`, isError: true, text: '' };
      if (response.status === 200 && query.has('session_id')) keepSession(server, scope, statement);
      const text = new ResponseText();
      text.add((isNative && blocksOf(result)?.map(textOfBlock).join('\n')) || result.toString());
      return { text: text.text };
    },
  };
}

function userOf({ headers, query }: HttpRequest): string | null {
  const [, basic = ''] = /^basic (.*)/i.exec(headers.get('authorization') ?? '') ?? [];
  return headers.get('x-clickhouse-user') || Buffer.from(basic, 'base64').toString().split(':')[0] || query.get('user');
}

/** The response to an async insert whose rows are only in the server's buffer. */
function queued(query: URLSearchParams): HttpResponse {
  const counters = ['read_rows', 'read_bytes', 'written_rows', 'written_bytes', 'total_rows_to_read'];
  return httpResponse(200, '', {
    'content-type': 'text/plain; charset=UTF-8',
    'x-clickhouse-query-id': encodeURIComponent(query.get('query_id') ?? '00000000-0000-0000-0000-000000000000'),
    'x-clickhouse-summary': JSON.stringify(Object.fromEntries(counters.map((name) => [name, '0']))),
  });
}

/** @param compression The parameter that turns on ClickHouse's own frames. */
function contentOf({ headers, body }: Pick<HttpRequest, 'headers' | 'body'>, compression: string | null): Buffer {
  const content = headers.get('content-encoding') === 'lz4' ? decompressAll(body, readLz4Frame) : body;
  return compression === '1' || compression === 'true' ? decompressAll(content, readCompressed) : content;
}

function blocksOf(data: Buffer): Block[] | undefined {
  return attempt(() => {
    const blocks: Block[] = [];
    for (const input = new Input(data); input.remaining > 0;) blocks.push(readBlock(input));
    return blocks;
  });
}

function apiErrorOf({ code, symbol, status, message, roles, ...error }: ClickhouseError): ApiError {
  const headers = { 'content-type': 'text/plain; charset=UTF-8', 'x-clickhouse-exception-code': String(code) };
  return {
    ...error,
    response: () => httpResponse(status, `Code: ${code}. DB::Exception: ${message}. (${symbol})\n`, headers),
  };
}
