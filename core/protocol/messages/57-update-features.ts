import { api, array, bool, int8, int16, int32, string } from '../schema.ts';

/**
 * UpdateFeatures: changes finalized feature levels (KIP-584). v1 adds validateOnly and the upgrade type (KIP-778). v2
 * drops the per-feature results.
 */
export const UpdateFeatures = api(
  57,
  'UpdateFeatures',
  { versions: '0-2', flexible: '0+' },
  {
    timeoutMs: int32('0+', { default: 60000 }),
    featureUpdates: array({
      feature: string(),
      maxVersionLevel: int16(),
      allowDowngrade: bool('0'),
      upgradeType: int8('1+', { default: 1 }),
    }),
    validateOnly: bool('1+'),
  },
  {
    throttleTimeMs: int32('0+'),
    errorCode: int16(),
    errorMessage: string('0+', { nullable: '0+', default: null }),
    results: array(
      {
        feature: string(),
        errorCode: int16(),
        errorMessage: string('0+', { nullable: '0+', default: null }),
      },
      '0-1',
    ),
  },
);
