/** Encodes the records of a check, and runs the Schema Registry for them. Codecs are loaded only if they are used. */
import type { Formats } from '../codecs/formats.ts';
import type { Conversation } from './conversation.ts';
import { uses } from './environment.ts';
import type { PlainRecord } from './messages.ts';
import type { Settings, Step } from './setup.ts';

export interface Outgoing extends Pick<PlainRecord, 'value' | 'headers'> {
  readonly key: string | Buffer | null;
  readonly partition: number;
}

export interface Encoding {
  readonly registryUrl: string | undefined;
  encode(record: PlainRecord, partition: number): Promise<Outgoing>;
  close(): Promise<void>;
}

export async function openEncoding(settings: Settings, conversation: Conversation): Promise<Encoding> {
  const { cwd, steps, keyFormat, encode, services } = settings;
  const hasRegistry = settings.registry === true || services.some((service) => uses('registry', service));
  const registry = hasRegistry ? await (await import('@mqlab/core/registry/registry.ts')).startRegistry({}) : undefined;
  const close = async (): Promise<void> => registry?.stop();
  try {
    const { openFormats } = await import('../codecs/formats.ts');
    const { recordDecoder } = await import('../codecs/record-decoder.ts');
    const schemas = [...new Set([settings.schema, ...steps.map(({ schema }) => schema)])].flatMap((each) => each ?? []);
    conversation.decode = await recordDecoder({ ...(registry && { registry }), cwd, schemas });
    const formats = new Map<Step, Formats>();
    for (const step of steps) {
      const { schema, topic } = step;
      const given = { ...(schema && { schema }), ...(keyFormat && { keyFormat }), ...(encode && { encode }) };
      formats.set(step, await openFormats({ cwd, topic, ...given, ...(registry && { registry }) }));
    }
    const last = steps.at(-1);
    if (last?.schema !== undefined && last.message === undefined && settings.input === undefined) {
      conversation.messages.defaultMessage = formats.get(last)!.defaultMessage()!;
    }
    if (last !== undefined && last.key === undefined)
      conversation.messages.defaultKey = formats.get(last)!.defaultKey() ?? '{id}';
    return {
      registryUrl: registry?.url,
      close,
      encode: async ({ step, key, isKeyless, value, headers }, partition) => ({
        key: isKeyless ? null : await formats.get(step)!.encodeKey(step.topic, key),
        value: typeof value === 'string' ? await formats.get(step)!.encodeValue(step.topic, value) : value,
        headers,
        partition,
      }),
    };
  } catch (error) {
    await close();
    throw error;
  }
}
