/** `rig/effects.ts` of release 3f08882. */
export { topicEffects } from '../brokers/kafka/effects.ts';
export { CollectedEffects, type Effect, type EffectSource } from '../rig/effect-source.ts';
export { commandEffects, functionEffects } from '../rig/given-effects.ts';
export { httpEffects } from '../rig/http-stub.ts';
