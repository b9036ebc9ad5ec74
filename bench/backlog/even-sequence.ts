const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;

/** A fraction from 0 to 1. Those of consecutive numbers spread evenly over that range, and have no period. */
export const evenFraction = (number: number): number => (number * GOLDEN_RATIO) % 1;
