import { join } from 'node:path';

/** The default report directory: `reports/out` in a checkout, or `./mqlab-reports` for the installed package. */
export const REPORTS_OUT = import.meta.url.endsWith('.ts') ? join(import.meta.dirname, 'out') : 'mqlab-reports';
