// A program against the `mqlab` package of release b052cdd. It is never changed.
import { checkService, type ServiceCheck, type ServiceResult } from 'mqlab';

export function checkBilling(cwd: string): Promise<ServiceResult> {
  const options: ServiceCheck = {
    command: ['node', 'billing.mjs'],
    cwd,
    topic: 'orders',
    effectsHttp: true,
    env: { PAYMENTS_URL: '{http}' },
    expect: 'exactly-once',
    faults: ['kill-after'],
  };
  return checkService(options);
}
