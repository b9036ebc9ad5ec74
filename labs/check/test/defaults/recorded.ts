import { existsSync, readFileSync } from 'node:fs';
import type { RecordedRow } from '../../../catalog/client-defaults/recorded-checks.ts';

export const RECORDED = new URL('../../../catalog/client-defaults/recorded-checks.json', import.meta.url);

export function readRecorded(): RecordedRow[] {
  return existsSync(RECORDED) ? JSON.parse(readFileSync(RECORDED, 'utf8')).rows : [];
}
