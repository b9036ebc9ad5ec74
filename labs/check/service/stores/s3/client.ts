/** The requests of the reader. They are in path style, and signed if there is an access key. */
import { randomUUID } from 'node:crypto';
import { addressText } from '@mqlab/core/ports/address.ts';
import aws4 from 'aws4';
import type { HttpResponse } from '../../protocols/protocol.ts';
import { HttpClient } from '../http-client.ts';
import { type Login, NoLoginError } from '../store.ts';
import { textsIn } from './xml.ts';

const WRONG_LOGIN = /InvalidAccessKeyId|SignatureDoesNotMatch|InvalidToken|ExpiredToken|AuthorizationHeaderMalformed/;

interface Listed {
  /** `BUCKET/KEY` */
  readonly path: string;
  readonly etag: string;
  readonly bytes: number;
  readonly modifiedAtMs: number;
}

/** The login lacks a permission. Without `s3:ListBucket`, that is also the response for a missing object. */
export class DeniedError extends Error {}

/** @throws NoLoginError */
export async function connect(login: Login): Promise<Client> {
  const client = new Client(login);
  try {
    await client.logIn();
    return client;
  } catch (error) {
    client.close();
    throw error;
  }
}

export class Client {
  /** On the server's clock, in whole seconds. No object is newer before a login has succeeded. */
  connectedAtMs = Infinity;
  readonly #login: Login;
  readonly #http: HttpClient;

  constructor(login: Login) {
    this.#login = login;
    this.#http = new HttpClient(login);
  }

  async logIn(): Promise<void> {
    const response = await this.#send('');
    if (response.status >= 400 && this.#login.user === undefined) throw new NoLoginError();
    // A user may read objects without the permission to list the buckets.
    if (WRONG_LOGIN.test(String(response.body))) throw errorOf(response);
    this.connectedAtMs = timeOf(response);
  }

  /** Undefined if there is no such object. */
  async head(path: string): Promise<Pick<Listed, 'etag' | 'modifiedAtMs'> | undefined> {
    const response = await this.#send(path, {}, 'HEAD');
    const { status, headers } = response;
    if (status === 404) return undefined;
    if (status === 403)
      throw new DeniedError(
        'not authorized for s3:GetObject, or for s3:ListBucket, without which a missing object also gives HTTP 403',
      );
    if (status !== 200) throw errorOf(response);
    const modifiedAtMs = Date.parse(headers.get('last-modified') ?? '');
    return { etag: headers.get('etag') || String(modifiedAtMs), modifiedAtMs };
  }

  /** Whether a missing object beside this one gives the status 403. */
  async hidesMissing(path: string): Promise<boolean> {
    return (await this.#send(`${path}.${randomUUID()}`, {}, 'HEAD')).status === 403;
  }

  async buckets(): Promise<string[]> {
    return textsIn((await this.get('')) ?? '', 'Name');
  }

  /** Undefined if there is no such object. */
  async get(path: string, query: Readonly<Record<string, string>> = {}): Promise<Buffer | undefined> {
    const response = await this.#send(path, query);
    if (response.status === 404) return undefined;
    if (response.status !== 200) throw errorOf(response);
    return response.body;
  }

  async *list(bucket: string, prefix: string): AsyncIterable<Listed> {
    let token: string | undefined;
    do {
      const page = String(
        (await this.get(bucket, { 'list-type': '2', prefix, ...(token && { 'continuation-token': token }) })) ?? '',
      );
      for (const item of page.split('<Contents>').slice(1)) {
        const [key, etag = '', size, time = ''] = ['Key', 'ETag', 'Size', 'LastModified'].map(
          (name) => textsIn(item, name)[0],
        );
        yield { path: `${bucket}/${key}`, etag, bytes: Number(size), modifiedAtMs: Date.parse(time) };
      }
      [token] = textsIn(page, 'NextContinuationToken');
    } while (token);
  }

  close(): void {
    this.#http.close();
  }

  #send(path: string, query: Readonly<Record<string, string>> = {}, method = 'GET'): Promise<HttpResponse> {
    const { user, password = '', token, region = 'us-east-1' } = this.#login;
    const pairs = Object.entries(query).map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
    const target = `/${path.split('/').map(encodeURIComponent).join('/')}${pairs.length > 0 ? '?' : ''}${pairs.join('&')}`;
    if (user === undefined) return this.#http.request(method, target);
    const request = { service: 's3', method, region, host: addressText(this.#login), path: target };
    const signed = aws4.sign(request, { accessKeyId: user, secretAccessKey: password, sessionToken: token });
    return this.#http.request(method, signed.path!, { headers: signed.headers as Record<string, string> });
  }
}

function timeOf({ headers }: HttpResponse): number {
  return Date.parse(headers.get('date') ?? '') || Date.now();
}

function errorOf({ status, body }: HttpResponse): Error {
  const [code = `HTTP ${status}`] = textsIn(body, 'Code');
  const [region] = textsIn(body, 'Region');
  if (region !== undefined && status === 400) return new Error(`the server is in ${region}. Set AWS_REGION to that`);
  if (WRONG_LOGIN.test(code)) return new Error(`access denied for this access key and secret key (${code})`);
  return status === 403
    ? new DeniedError(`not authorized for s3:GetObject or s3:ListBucket (${code})`)
    : new Error(code);
}
