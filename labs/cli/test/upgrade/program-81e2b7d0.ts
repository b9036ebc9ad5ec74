// A program against the `mqlab` package of release 81e2b7d0. It is never changed.
import { checkService } from 'mqlab';

export async function gateInJobs(cwd: string) {
  const seeded = new Set<number | undefined>();
  const result = await checkService({
    command: ['node', 'billing.mjs'],
    cwd,
    framework: 'nestjs',
    task: 'orders',
    idFormat: 'hex32',
    jobs: 2,
    seed: (job) => seeded.add(job),
    effectsHttp: true,
    env: { PAYMENTS_URL: '{http}' },
    faults: ['kill-after'],
    accept: [{ kind: 'duplicated', effects: ['http'], reason: 'The provider reconciles charges nightly' }],
  });
  return {
    verdict: result.verdict,
    jobs: result.jobs,
    seeded: [...seeded].sort(),
    accepted: result.accepted?.map(({ kind, status }) => `${kind}: ${status}`),
    excludesOutage: result.excludedKinds?.includes('outage'),
    hasGaps: Array.isArray(result.gaps),
    hasUptime: result.limits.uptimeSeconds !== undefined,
  };
}
