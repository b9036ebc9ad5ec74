/** The ACLs in the table of the load test's manual. */
import { readFileSync } from 'node:fs';
import type { AclBinding } from '@mqlab/core/client/admin/acls.ts';
import { TOPIC_PREFIX_DEFAULT } from '../../../common/cleanup/topic-prefix.ts';

const RESOURCES: Readonly<Record<string, Pick<AclBinding, 'resourceType' | 'resourceName' | 'patternType'>>> = {
  'Topics with': { resourceType: 'TOPIC', resourceName: TOPIC_PREFIX_DEFAULT, patternType: 'PREFIXED' },
  'Groups with': { resourceType: 'GROUP', resourceName: TOPIC_PREFIX_DEFAULT, patternType: 'PREFIXED' },
  'The cluster': { resourceType: 'CLUSTER', resourceName: 'kafka-cluster', patternType: 'LITERAL' },
  'All topics': { resourceType: 'TOPIC', resourceName: '*', patternType: 'LITERAL' },
};

export function manualAcls(principal: string): AclBinding[] {
  const manual = readFileSync(new URL('../../../docs/load-test.md', import.meta.url), 'utf8');
  return Object.entries(RESOURCES).flatMap(([row, resource]) =>
    new RegExp(`^\\| ${row}[^|]*\\| ([^|]+) \\|`, 'm')
      .exec(manual)![1]!
      .split(', ')
      .map((name) => name.replace(/\B[A-Z]/g, '_$&').toUpperCase() as AclBinding['operation'])
      .map((operation) => ({ ...resource, principal, host: '*', operation, permission: 'ALLOW' })),
  );
}
