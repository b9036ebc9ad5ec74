/** The p99 produce latency that a load must meet, in a benchmark and in a plan, unless `--p99` gives another. */
export const P99_MS_DEFAULT = 500;
