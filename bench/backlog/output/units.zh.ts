/** Times and counts in Chinese. */
import { about, count, duration } from './quantities.ts';

export const units = { s: '秒', min: '分钟', h: '小时', days: '天' };
export const time = (seconds: number): string => (seconds === Infinity ? '追不上' : duration(seconds, units));
export const estimate = (n: number): string =>
  n >= 1e8 ? `${about(n / 1e8)} 亿` : n >= 1e4 ? `${about(n / 1e4)} 万` : count(n);
export const messages = (n: number): string => `${estimate(n)}${n >= 1e4 ? '' : ' '}条`;
