/** Every order has its producer's number: one that is sent again is the one that is there. */
import { epochs } from './7-epochs.ts';

// #excerpt numbers
export const numbers = epochs((one, other) => one.producer === other.producer && one.sequence === other.sequence);
// #end
