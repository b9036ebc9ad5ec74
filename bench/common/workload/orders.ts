/**
 * Generates JSON orders of about 1 KB as a benchmark payload. Like real events, they mix repeated field names and
 * enumerations with random ids, amounts and timestamps, so they compress to about a quarter of their size.
 */
import { SimRandom } from '@mqlab/core/ports/sim/random.ts';
import { type Payload, recordPayload } from './payload.ts';

export const ORDERS = 'generated JSON orders';

/** `ProducerPerformance` draws records at random. With this many, about 1 % of a compressed batch are repeats. */
const COUNT = 8_000;
const SEED = 20_261_226;
const FIRST_ORDER_MS = Date.UTC(2026, 0, 1);
const CATEGORIES = ['books', 'garden', 'kitchen', 'office', 'outdoor', 'electronics', 'toys', 'clothing'];
const MATERIALS = ['steel', 'cotton', 'bamboo', 'ceramic', 'leather', 'glass', 'oak', 'recycled', 'wool', 'copper'];
const PRODUCTS = ['lamp', 'notebook', 'backpack', 'kettle', 'cable', 'planter', 'jacket', 'puzzle', 'chair', 'bottle'];
const PLACES = ['Berlin DE', 'Lyon FR', 'Austin US', 'Osaka JP', 'Leeds GB', 'Porto PT', 'Chengdu CN', 'Perth AU'];
const STREETS = ['Station', 'Market', 'Harbor', 'Mill', 'Church', 'Park', 'Bridge', 'Orchard'];

let generated: readonly string[] | undefined;

export function orderRecords(): string[] {
  const random = new SimRandom(SEED, 'orders');
  generated ??= Array.from({ length: COUNT }, (_, index) => JSON.stringify(orderOf(random, index)));
  return [...generated];
}

export function orderPayload(): Payload {
  return { ...recordPayload(orderRecords(), 'real', ORDERS), name: ORDERS };
}

function orderOf(random: SimRandom, index: number): object {
  const pick = (choices: readonly string[]): string => choices[random.integer(choices.length)]!;
  const digits = (count: number): string => String(random.integer(10 ** count)).padStart(count, '0');
  const hex = (bytes: number): string => random.bytes(bytes).toString('hex');
  const [city, country] = pick(PLACES).split(' ');
  const items = Array.from({ length: 2 + random.integer(5) }, () => ({
    sku: `SKU-${digits(6)}`,
    name: `${pick(MATERIALS)} ${pick(PRODUCTS)}`,
    category: pick(CATEGORIES),
    quantity: 1 + random.integer(3),
    unitPriceCents: 99 + 100 * random.integer(200),
    warehouse: `WH-${digits(1)}`,
  }));
  return {
    orderId: [4, 2, 2, 2, 6].map(hex).join('-'),
    eventType: pick(['OrderCreated', 'OrderPaid', 'OrderShipped']),
    schemaVersion: 3,
    createdAt: new Date(FIRST_ORDER_MS + index * 40 + random.integer(40)).toISOString(),
    customer: { id: `C-${digits(8)}`, tier: pick(['standard', 'standard', 'plus']), marketingConsent: index % 3 === 0 },
    shipping: {
      method: pick(['standard', 'express', 'pickup']),
      address: { street: `${digits(2)} ${pick(STREETS)} Street`, postalCode: digits(5), city, country },
    },
    items,
    payment: { method: pick(['card', 'wallet', 'invoice']), currency: 'EUR', transactionId: `txn_${hex(8)}` },
    totalCents: items.reduce((sum, item) => sum + item.quantity * item.unitPriceCents, 0),
    channel: pick(['web', 'ios', 'android']),
    traceId: hex(16),
  };
}
