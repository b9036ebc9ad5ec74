/** The page's client for the console's HTTP API. */
import { useEffect, useState } from 'preact/hooks';

const POLL_MS = 1_000;

export class ApiError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.name = 'ApiError';
    this.status = status;
  }
}

/** Sends a GET, or a POST if there is a body. Rejects with `ApiError`, or with `TypeError` if the console is down. */
export async function request<T>(path: string, body?: unknown): Promise<T> {
  const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(path, body === undefined ? {} : post);
  const json: unknown = await response.json();
  if (response.ok) return json as T;
  throw new ApiError(response.status, (json as { error?: string }).error ?? response.statusText);
}

/** Appends the query parameters that are neither null nor empty. */
export function pathOf(path: string, query: Readonly<Record<string, string | number | null>>): string {
  const given = Object.entries(query).filter(([, value]) => value !== null && value !== '');
  return `${path}?${new URLSearchParams(given.map(([name, value]) => [name, String(value)]))}`;
}

/**
 * Polls while the component is mounted and the tab is visible. The next request starts `intervalMs` after the previous
 * one has finished. After an error, `data` keeps the last result.
 *
 * @param key Identifies what `load` fetches. Polling restarts when it changes, and stops when it is null.
 */
export function usePoll<T>(
  key: string | null,
  load: (key: string) => Promise<T> = request,
  intervalMs = POLL_MS,
): { data?: T; error?: Error } {
  const [state, setState] = useState<{ key?: string; data?: T; error?: Error }>({});
  useEffect(() => {
    if (key === null) return;
    let isActive = true;
    void (async () => {
      for (let data: T | undefined; isActive; await new Promise((resolve) => setTimeout(resolve, intervalMs))) {
        if (document.hidden && data !== undefined) continue;
        const error = await load(key).then(
          (result) => void (data = result),
          (cause: Error) => cause,
        );
        if (isActive) setState({ key, data, error });
      }
    })();
    return () => {
      isActive = false;
    };
  }, [key]);
  return state.key === key ? state : {};
}
