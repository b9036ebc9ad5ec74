/** How busy this machine is, and which errors that can explain. */

const PROBE_MS = 200;

/** The share of one core that a bare loop gets now. It is about 1 on an idle machine. Blocks for `PROBE_MS`. */
export function bareLoopCpuShare(): number {
  const [before, startedAt] = [process.cpuUsage(), performance.now()];
  let elapsedMs = 0;
  while (elapsedMs < PROBE_MS) elapsedMs = performance.now() - startedAt;
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000 / elapsedMs;
}

/** A timeout, a stated time limit, or what a broker tells a member whose session has timed out. */
const TIMEOUT =
  /time[d_ ]*out|\b(in|within|after|for) [\d.,]+ m?s\b|rebalanc|unknown_member|illegal_generation|commit_failed/i;
const CAUSES_MAX = 4;

/** Whether a lack of CPU time can explain the error or one of its causes. No other error is ever excused. */
export function isTimeout(error: unknown, depth = 0): boolean {
  const isBug = [TypeError, ReferenceError, RangeError, SyntaxError].some((type) => error instanceof type);
  if (!(error instanceof Error) || isBug || depth > CAUSES_MAX) return false;
  // Each client has its own field for the name of a Kafka error.
  const { name, message, cause, code, kind, type, apiId, errors } = error as Error & Record<string, unknown>;
  const causes = [cause, ...(Array.isArray(errors) ? errors : [])];
  return (
    TIMEOUT.test([name, message, code, kind, type, apiId].join(' ')) ||
    causes.some((each) => isTimeout(each, depth + 1))
  );
}
