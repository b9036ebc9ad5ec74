/** Reads the effects, and finds the messages that they belong to. */
import type { Effect, EffectSource } from '../rig/effects.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';

const DEAD_LETTER_TOPIC = /dl[qt]|dead.?letter/i;

/** The effects of each message in one source, with their positions in it. */
export type Reading = ReadonlyMap<Message, readonly (Effect & { readonly position: number })[]>;

export type Readings = ReadonlyMap<EffectSource, Reading>;

export async function readEffects({ sources, conversation }: Rig): Promise<Readings> {
  const readings = new Map<EffectSource, Reading>();
  for (const source of sources) {
    const reading = new Map<Message, (Effect & { position: number })[]>();
    const effects = await source.read().catch((error: Error) => {
      throw new Error(`${source.flag} ${error.message}`);
    });
    effects.forEach((effect, position) => {
      for (const message of conversation.messages.in(effect.text)) {
        reading.set(message, [...(reading.get(message) ?? []), { ...effect, position }]);
      }
    });
    readings.set(source, reading);
  }
  return readings;
}

function isDeadLettered({ forwardedTo }: Message, { settings }: Rig): boolean {
  return [...forwardedTo].some((topic) => topic !== settings.effectsTopic && DEAD_LETTER_TOPIC.test(topic));
}

/** Whether an effect is due and missing. A message that was not acknowledged must have all its effects or none. */
export function isMissing(message: Message, readings: Readings, rig: Rig): boolean {
  const found = [...readings.values()].filter((reading) => reading.has(message)).length;
  return found < readings.size && (message.isAcknowledged || found > 0) && !isDeadLettered(message, rig);
}
