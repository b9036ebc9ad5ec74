/** Simulates one outage, and measures each client's reset behavior and the cost of the fix on real processes. */
import type { HeatMapChart, Tone } from '@mqlab/reports/chart-spec.ts';
import { CLIENT_NAMES } from '../../../kit/drivers/driver.ts';
import { kcatVersion } from '../../../kit/drivers/kcat-version.ts';
import { clientTitle } from '../../../kit/drivers/versions.ts';
import { judgeMeasured } from '../../../kit/figures.ts';
import type { FigureContext, LabFigures } from '../../../kit/lab.ts';
import type { TargetKind } from '../../../kit/targets/target.ts';
import { BROKER_SETTINGS } from '../run.ts';
import { MEASURED_CLAIMS } from '../verdicts.ts';
import { measurePrice } from './cost.ts';
import { ledgerFigures } from './ledger.ts';
import { type Began, CASE_NAMES, CASE_TITLES, measureResets, type ResetRow } from './reset-table.ts';

export async function expiryFigures(context: FigureContext): Promise<LabFigures> {
  const { progress, input } = context;
  progress('accounting for one outage');
  const ledger = await ledgerFigures(context);
  // Third-party clients need real sockets, and the lab must control retention.
  const kind: TargetKind = 'local';
  const target = await context.open(kind, BROKER_SETTINGS);
  try {
    progress('offset reset of each client');
    const rows = await measureResets(target, input);
    progress('price');
    const price = await measurePrice(target, context);
    const cells = rows.flatMap(({ cells }) => CASE_NAMES.map((name) => cells[name]));
    const count = (began: Began) => ({
      value: cells.filter((cell) => cell.began === began).length,
      unit: 'count',
      label: 'measured' as const,
      source: 'cells of the truth table',
    });
    return {
      figures: {
        ...ledger.figures,
        ...price.figures,
        'resets.end': count('end'),
        'resets.first': count('first left'),
        'resets.error': count('error'),
      },
      charts: { ...ledger.charts, resets: resetChart(rows, kind) },
      tables: ledger.tables,
      price: price.price,
      verdicts: judgeMeasured(MEASURED_CLAIMS, rows, kind),
      limits: kcatVersion() === null ? ['kcat is not installed, so the librdkafka rows are missing.'] : [],
    };
  } finally {
    await target.close();
  }
}

const TONES: Readonly<Record<Began, Tone>> = { end: 'bad', 'first left': 'warn', error: 'good', nothing: 'neutral' };

function resetChart(rows: readonly ResetRow[], kind: TargetKind): HeatMapChart {
  const clients = [...CLIENT_NAMES.map(clientTitle), kcatVersion() ?? 'no librdkafka'].join(', ');
  return {
    type: 'heatmap',
    title: 'Where a client starts when it has no valid offset',
    caption:
      'End: the records in the log are skipped. First left: the deleted records are missing. Error: the application decides. The first two do not notify the application.',
    source: `measured on target ${kind}, with a separate topic and group per client; ${clients}`,
    x: { name: 'committed offset', unit: '' },
    y: { name: 'client and setting', unit: '' },
    value: { name: 'begins', unit: '' },
    columns: CASE_TITLES,
    rows: rows.map(({ title }) => title),
    cells: rows.flatMap(({ cells }, row) =>
      CASE_NAMES.map((name, column) => {
        const cell = cells[name];
        return { column, row, value: null, text: cell.began, tone: TONES[cell.began] };
      }),
    ),
  };
}
