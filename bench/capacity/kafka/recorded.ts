/** The constants that plans use by default. To update them, save the `constants` of `mqlab capacity --measure --json`. */
import type { Constants } from '../model/constants.ts';
import data from './recorded.json' with { type: 'json' };

export const RECORDED_CONSTANTS: Constants = data;
