/**
 * Simulates offsets by send order and the broker's producer state, and measures the cost of the fixes on a real broker.
 */
import type { FigureContext, LabFigures } from '../../../kit/lab.ts';
import { measurePrice } from './cost.ts';
import { offsetPictures } from './offsets.ts';
import { retryTable } from './retries.ts';

export async function reorderFigures(context: FigureContext): Promise<LabFigures> {
  context.progress('offsets by send order');
  const offsets = await offsetPictures(context);
  const retries = await retryTable(context);
  context.progress('price');
  const price = await measurePrice(context);
  return {
    figures: { ...offsets.figures, ...retries.figures, ...price.figures },
    charts: { ...offsets.charts, ...price.charts },
    tables: retries.tables,
    price: price.price,
  };
}
