/** Opens a driver by client name. Third-party clients ignore the ports and use real sockets. */
import type { Ports } from '@mqlab/core/ports/ports.ts';
import type { ClientDriver, ClientName } from './driver.ts';
import type { ForeignSecurity } from './foreign-security.ts';
import { kafkajsDriver } from './kafkajs-driver.ts';
import { mqlabDriver } from './mqlab-driver.ts';
import { platformaticDriver } from './platformatic-driver.ts';

/** `security` applies to third-party clients. The mqlab client gets it through its ports. */
export function openDriver(
  name: ClientName,
  ports: Ports,
  bootstrap: string,
  security: ForeignSecurity = {},
): ClientDriver {
  switch (name) {
    case 'mqlab':
      return mqlabDriver(ports, bootstrap);
    case 'kafkajs':
      return kafkajsDriver(bootstrap, security);
    case 'platformatic':
      return platformaticDriver(bootstrap, security);
  }
}
