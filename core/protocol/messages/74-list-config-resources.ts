import { api, array, int8, int16, int32, string } from '../schema.ts';

/**
 * ListConfigResources: lists config resources. v0 lists only client metrics (KIP-1000), and v1 any requested types
 * (KIP-1142).
 */
export const ListConfigResources = api(
  74,
  'ListConfigResources',
  { versions: '0-1', flexible: '0+' },
  {
    resourceTypes: array(int8(), '1+'),
  },
  {
    throttleTimeMs: int32('0+'),
    errorCode: int16(),
    configResources: array({
      resourceName: string(),
      resourceType: int8('1+', { default: 16 }),
    }),
  },
);
