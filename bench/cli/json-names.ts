/**
 * Scripts select the results of `--json` by the name of the metric or goal, so `--json` keeps the names of earlier
 * releases. Text output and reports use the current names.
 */
const RELEASED_NAMES: readonly (readonly [current: string, released: string])[] = [
  ['CPU usage idle', 'processor idle'],
  ['CPU usage when idle', 'processor when idle'],
  ['CPU', 'processor'],
  ['drain bytes read from disk', 'drain read from the device'],
  ['drain retries', 'drain run again'],
  ['load generator delay', 'lateness of the generator'],
  ['clean shutdown', 'clean end'],
  ['events per second', 'events a second'],
  ['batches per request', 'batches in a request'],
  ['records per batch', 'records in a batch'],
  ['memory per connection', 'memory of a connection'],
  ['client of each revision', 'own client each'],
  ['current client for both', 'this client on both'],
];

/** Returns the name that `--json` prints for a metric or goal. */
export function jsonName(name: string): string {
  return RELEASED_NAMES.reduce((text, [current, released]) => text.replace(current, released), name);
}

/** Returns a result as `--json` prints it. */
export function withJsonName<Result extends { readonly metric: string }>(result: Result): Result {
  return { ...result, metric: jsonName(result.metric) };
}
