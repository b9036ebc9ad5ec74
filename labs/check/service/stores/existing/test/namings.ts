/** How sinks name the entry of a record. */
type Name = (record: { id: string; partition: number; offset: number }) => string;

export const NAMINGS = {
  id: ({ id }) => String(id),
  'prefixed id': ({ id }) => `event_${id}.json`,
  offset: ({ partition, offset }) => `orders+${partition}+${offset}`,
  'padded offset': ({ partition, offset }) => `p${partition}-${String(offset).padStart(20, '0')}`,
} satisfies Record<string, Name>;

export type Naming = keyof typeof NAMINGS;
