/** Checks `--region` against the prices of a plan. Each provider has built-in prices for one region only. */
import type { Provider } from '@mqlab/bench/capacity/providers/providers.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';

const squeezed = (name: string): string => name.toLowerCase().replace(/[\s_-]/g, '');

/**
 * Returns a note on the built-in prices that remain in another region.
 *
 * @param hasOwnPrices Whether the prices of the brokers, the storage and the traffic are all the user's.
 * @throws UsageError if the plan would show the prices of another region.
 */
export function regionNotes(region: string | undefined, provider: Provider, hasOwnPrices: boolean): string[] {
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
  const remaining = [
    provider.volume?.provisioned && 'provisioned throughput',
    provider.controller && 'controllers',
    provider.prices.ingressPerGib && 'data in',
  ].filter(Boolean);
  const others = remaining.length === 0 ? '' : ` Any cost of ${remaining.join(' and ')} is that of ${provider.region}.`;
  return [`The prices for ${region} are yours.${others}`];
}
