/** Nothing is left by which to judge a message, so the check is inconclusive. */
export class NoReferenceError extends Error {}
