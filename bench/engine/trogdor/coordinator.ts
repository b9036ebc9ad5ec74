/** A client for the REST API of a Trogdor coordinator. Every request has a timeout. */

import { attempt } from '@mqlab/core/support/errors.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';

/** The fields depend on `class`. The agent stops the task after `durationMs`. */
export interface TaskSpec {
  readonly class: string;
  readonly durationMs: number;
  readonly [field: string]: unknown;
}

export interface TaskState {
  readonly state: 'PENDING' | 'RUNNING' | 'STOPPING' | 'DONE';
  /** Defined by the task. For a task on several agents, an object with the status of each. */
  readonly status?: unknown;
  readonly error?: string;
  readonly startedMs?: number;
  readonly doneMs?: number;
}

const REQUEST_MS_MAX = 10_000;
/** The ids are in the query string, and Jetty limits a request's header to 8 KiB. */
const QUERY_CHARS_MAX = 6_000;
const EXAMPLE = 'such as http://load-0:8889';

/** @throws UsageError. It does not repeat the text, which may contain a password. */
export function coordinatorUrl(text: string): URL {
  const withScheme = text.includes('://') ? text : `http://${text}`;
  const url = URL.canParse(withScheme) ? new URL(withScheme) : null;
  if (url === null || !['http:', 'https:'].includes(url.protocol))
    throw new UsageError(`--trogdor: expected the HTTP URL of a coordinator, ${EXAMPLE}`);
  if (url.username !== '' || url.password !== '')
    throw new UsageError('--trogdor: remove the user name and password from the URL. Trogdor has no authentication.');
  return url;
}

export class Coordinator {
  readonly url: string;

  constructor(url: URL) {
    this.url = url.origin + url.pathname.replace(/\/(coordinator\/?)?$/, '');
  }

  /** @throws Error unless a coordinator responds. */
  async check(): Promise<void> {
    const { status, body } = await this.#send('GET', 'status');
    if (status === 200 && 'serverStartMs' in body) return;
    throw new Error(
      `${this.url} is not a Trogdor coordinator (HTTP ${status}). Its default port is 8889, and an agent's is 8888.`,
    );
  }

  async create(id: string, spec: TaskSpec): Promise<void> {
    await this.#request('POST', 'task/create', { id, spec });
  }

  /** Returns before the task has stopped. */
  async stop(id: string): Promise<void> {
    await this.#request('PUT', 'task/stop', { id });
  }

  /** Removes the task from the coordinator, which then stops it without reporting when. */
  async destroy(id: string): Promise<void> {
    await this.#request('DELETE', `tasks?taskId=${encodeURIComponent(id)}`);
  }

  /** Omits the tasks that the coordinator does not know. */
  async states(ids: readonly string[]): Promise<Map<string, TaskState>> {
    const states = new Map<string, TaskState>();
    const parameters = ids.map((id) => `taskId=${encodeURIComponent(id)}&`);
    while (parameters.length > 0) {
      let query = '';
      while (parameters.length > 0 && query.length < QUERY_CHARS_MAX) query += parameters.pop();
      const { tasks = {} } = await this.#request('GET', `tasks?${query.slice(0, -1)}`);
      for (const [id, state] of Object.entries(tasks as Record<string, TaskState>)) states.set(id, state);
    }
    return states;
  }

  /** The text of an error response is dropped, because it can quote a task spec with its credentials. */
  async #request(method: string, path: string, content?: object): Promise<Record<string, unknown>> {
    const { status, body } = await this.#send(method, path, content);
    if (status >= 200 && status < 300) return body;
    const request = `${method} /coordinator/${path.split('?')[0]}`;
    throw new Error(`The Trogdor coordinator at ${this.url} rejected ${request} with HTTP ${status}`);
  }

  async #send(
    method: string,
    path: string,
    content?: object,
  ): Promise<{ readonly status: number; readonly body: Record<string, unknown> }> {
    try {
      const response = await fetch(`${this.url}/coordinator/${path}`, {
        method,
        // A redirect would send the credentials in a task spec to another server.
        redirect: 'manual',
        signal: AbortSignal.timeout(REQUEST_MS_MAX),
        ...(content && { body: JSON.stringify(content), headers: { 'content-type': 'application/json' } }),
      });
      return { status: response.status, body: objectIn(await response.text()) };
    } catch (error) {
      const { name, message, cause } = error as Error & { readonly cause?: NodeJS.ErrnoException };
      const reason =
        name === 'TimeoutError'
          ? `no response within ${REQUEST_MS_MAX / 1000} s`
          : cause?.message || cause?.code || message;
      throw new Error(`Cannot reach the Trogdor coordinator at ${this.url}: ${reason}`);
    }
  }
}

function objectIn(text: string): Record<string, unknown> {
  return attempt(() => ({ ...JSON.parse(text) })) ?? {};
}
