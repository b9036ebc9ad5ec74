/**
 * A check's topic has the cluster's defaults, while the user's may be compacted or have a short retention. Its configs
 * are only read. They are not copied, because some reach beyond the topic, as tiered storage does.
 */
import type { Admin } from '@mqlab/core/client/admin/admin.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import type { TopicOptions } from '../../options.ts';

const SET_ON_TOPIC = 1;

/** @param names Without the check's prefix. */
export async function missingConfigNotes(
  admin: Admin,
  names: readonly string[],
  declared: readonly TopicOptions[],
): Promise<string[]> {
  const notesOf = async (name: string): Promise<string[]> => {
    const given = declared.find((each) => each.name === name)?.configs ?? {};
    try {
      const [entries = []] = (await admin.describeConfigs([{ type: 'topic', name }])).values();
      const missing = entries.filter((each) => each.source === SET_ON_TOPIC && !Object.hasOwn(given, each.name));
      if (missing.length === 0) return [];
      const list = missing.map((each) => `${each.name}=${each.value}`).join(', ');
      return [
        `Your topic ${name} has configs that the check's topic lacks: ${list}. To apply them, list them under topics in mqlab.yaml.`,
      ];
    } catch (error) {
      if ((error as { code?: number }).code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return [];
      return [
        `mqlab cannot read the configs of your topic ${name}, so the check may have another retention or cleanup policy.`,
      ];
    }
  };
  return (await Promise.all(names.map(notesOf))).flat();
}
