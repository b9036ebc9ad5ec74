/** Each order has a producer sequence number, so a retry is recognized. */
import { epochs } from './7-epochs.ts';

// #excerpt numbers
export const numbers = epochs((one, other) => one.producer === other.producer && one.sequence === other.sequence);
// #end
