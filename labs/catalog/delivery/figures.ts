/** The lab's measurements: crash outcomes from the simulator, and the cost of a transaction from a real broker. */
import type { FigureContext, LabFigures } from '../../kit/lab.ts';
import { measurePrice } from './cost.ts';
import { momentTable } from './moments.ts';

export async function deliveryFigures(context: FigureContext): Promise<LabFigures> {
  context.progress('a crash at each step');
  const moments = await momentTable(context);
  context.progress('price');
  const price = await measurePrice(context);
  return {
    figures: { ...moments.figures, ...price.figures },
    charts: { ...moments.charts, ...price.charts },
    price: price.price,
  };
}
