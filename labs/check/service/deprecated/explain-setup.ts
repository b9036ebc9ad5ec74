/** `search/explain-setup.ts` of release 3f08882. */
export { isSkippingBacklog } from '../brokers/kafka/explain.ts';
export { explainEffects, explainStart } from '../run/explain-setup.ts';
