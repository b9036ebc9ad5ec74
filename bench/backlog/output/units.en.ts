/** Times and counts in English. */
import { count, duration } from './quantities.ts';

export const units = { s: 's', min: 'min', h: 'h', days: 'days' };
export const time = (seconds: number): string => (seconds === Infinity ? 'never' : duration(seconds, units));
export const counted = (n: number, noun: string): string => `${count(n)} ${noun}${Math.round(n) === 1 ? '' : 's'}`;
