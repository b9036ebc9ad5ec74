/** Checks `--region` against the prices of a plan. Each provider has built-in prices for one region only. */

import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { en, joined } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { COST_NAMES } from '../output/text.ts';
import type { Provider } from '../providers/providers.ts';

const squeezed = (name: string): string => name.toLowerCase().replace(/[\s_-]/g, '');

/**
 * Returns a note on the built-in prices that remain in another region.
 *
 * @param hasOwnPrices Whether the prices of the brokers, the storage and the traffic are all the user's.
 * @throws UsageError if the plan would show the prices of another region.
 */
export function regionNotes(region: string | undefined, provider: Provider, hasOwnPrices: boolean): Bilingual[] {
  if (region === undefined || squeezed(region) === squeezed(provider.region)) return [];
  if (!hasOwnPrices) {
    const prices = '"prices": {"diskPerGibMonth": N, "tieredPerGibMonth": N, "crossZonePerGib": N}';
    throw new UsageError(
      `--region ${region}: the built-in prices of ${provider.title} are those of ${provider.region}. ` +
        `For ${region}, add --instances FILE with its prices in dollars, per hour for the brokers: ` +
        `{"brokerPrices": {"${provider.defaultInstance}": N}, ${prices}}. ` +
        `Or leave out --region to plan with the prices of ${provider.region}`,
    );
  }
  const remaining = joined(
    [
      Boolean(provider.volume?.provisioned) && COST_NAMES.provisionedThroughput,
      Boolean(provider.controller) && COST_NAMES.controllers,
      Boolean(provider.prices.ingressPerGib) && COST_NAMES.ingress,
    ],
    ' and ',
  );
  const others =
    remaining.en !== '' &&
    en` Any cost of ${remaining} is that of ${provider.region}.`.zh`${remaining}的费用仍按${provider.region}计算。`;
  return [en`The prices for ${region} are yours.${others}`.zh`${region}使用你提供的价格。${others}`];
}
