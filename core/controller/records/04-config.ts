import { int8, message, string } from '../../protocol/schema.ts';

/** Sets one config of a resource. A null value deletes it. */
export const ConfigRecord = message(
  'ConfigRecord',
  { versions: '0', flexible: '0+' },
  {
    resourceType: int8(),
    resourceName: string(),
    name: string(),
    value: string('0+', { nullable: '0+' }),
  },
);
