// `cli/check-leaks.interop.test.ts` runs a check with the sources that need no server.
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ServiceCheck } from '../options.ts';
import { directoryWith } from '../test/checks.ts';
import { maskerOf } from './sources.ts';
import { leakIn, secrets } from './test/surroundings.ts';

test('the secrets in addresses and in --command-config are masked in their decoded form', (context) => {
  fc.assert(
    fc.property(secrets(), (secret) => {
      const inUrl = encodeURIComponent(secret);
      const inProperties = (text: string): string => text.replaceAll('\\', '\\\\');
      const cwd = directoryWith(context, {
        plain: `ssl.keystore.password=${inProperties(secret)}`,
        jaas: `sasl.jaas.config=PlainLoginModule required username="app" password=${inProperties(JSON.stringify(secret))};`,
      });
      const checks: ServiceCheck[] = [
        { broker: `amqp://app:${inUrl}@localhost/test` },
        { dependencies: { DB: `postgres://app:${inUrl}@localhost/shop` } },
        { readers: { DB: `jdbc:mysql://localhost/shop?user=app&password=${inUrl}` } },
        { commandConfig: join(cwd, 'plain') },
        { commandConfig: join(cwd, 'jaas') },
      ];
      for (const options of checks)
        expect(leakIn(maskerOf({ ...options, cwd }, {}).text(`rejected ${secret}`), secret)).toBeUndefined();
    }),
    { numRuns: 40 },
  );
});
