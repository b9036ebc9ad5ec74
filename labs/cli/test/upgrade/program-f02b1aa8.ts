// A program against the `mqlab` package of release f02b1aa8. It is never changed.
import { type AcceptEntry, checkService, type EarlyFinding, type TopicOptions, type UnjudgedWrite } from 'mqlab';

export async function gateBilling(cwd: string) {
  const invoices: TopicOptions = { name: 'invoices', partitions: 2, configs: { 'retention.ms': '-1' } };
  const poison: AcceptEntry = { kind: 'poison', reason: 'We stop at a bad record on purpose' };
  const findings: EarlyFinding[] = [];
  const result = await checkService({
    command: ['node', 'billing.mjs'],
    cwd,
    topic: 'orders',
    topics: [invoices],
    effectsHttp: true,
    env: { PAYMENTS_URL: '{http}' },
    faults: ['kill-after'],
    accept: [poison],
    onProgress: ({ finding }) => void (finding && findings.push(finding)),
  });
  const unjudged: readonly UnjudgedWrite[] | undefined = result.unjudged;
  return {
    verdict: result.verdict,
    early: findings.filter(({ isWithdrawn }) => !isWithdrawn).map(({ kind }) => kind),
    accepted: result.accepted?.map(({ kind, status }) => `${kind}: ${status}`),
    unjudged,
  };
}
