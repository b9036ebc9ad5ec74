/** What the rules of both brokers share. */

/** The questions of the study guide that a diagnosis can link to. */
export const QUESTIONS = [
  'lost',
  'consume-once',
  'stored-twice',
  'exactly-once',
  'rebalance',
  'order',
  'keeps-failing',
  'dual-write',
  'piled-up',
  'rabbitmq',
] as const;

export type Question = (typeof QUESTIONS)[number];
export type Rule = readonly [question: Question, cause: string, fix: string];

export const ATOMIC =
  'Record the id and do the work in one atomic step, such as a transaction with a unique key on the id, or a Redis script.';
export const IDEMPOTENT = `${ATOMIC} For an HTTP call, send the id as an Idempotency-Key. If duplicates are acceptable, use --expect NAME=at-least-once.`;
export const LONGER = 'If it only needs longer, raise --stuck-timeout.';
