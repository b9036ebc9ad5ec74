/**
 * The constants that plans use by default. They are those of the recorded `mqlab bench goals` run (see
 * `../../README.md`).
 */
import type { Constants } from '../../model/constants.ts';
import data from './recorded.json' with { type: 'json' };

export const RECORDED_CONSTANTS: Constants = data;
