import { CONFIG_TYPE_CODES } from '../../config/config-definition.ts';
import { GROUP_CONFIGS } from '../../controller/group-config.ts';
import { type ClusterImage, GROUP_RESOURCE } from '../../controller/image.ts';
import { brokerSynonyms, type ConfigEntry } from './entries.ts';
import { CONFIG_SOURCE, type Settings } from './settings.ts';

/**
 * The entries of DescribeConfigs for a group: its own settings, with the broker's as synonyms. The group need not
 * exist.
 */
export function groupConfigEntries(settings: Settings, image: ClusterImage, groupId: string): ConfigEntry[] {
  const own = image.configsOf(GROUP_RESOURCE, groupId);
  return [...GROUP_CONFIGS.values()].map((definition) => {
    const { name, brokerSynonym } = definition;
    const ownValue = own.get(name);
    const synonyms =
      brokerSynonym === null
        ? [{ name, value: definition.defaultValue, source: CONFIG_SOURCE.DEFAULT }]
        : brokerSynonyms(settings, brokerSynonym);
    if (ownValue !== undefined) synonyms.unshift({ name, value: ownValue, source: CONFIG_SOURCE.DYNAMIC_GROUP });
    return {
      name,
      value: synonyms[0]!.value,
      readOnly: false,
      configSource: synonyms[0]!.source,
      isSensitive: false,
      synonyms,
      configType: CONFIG_TYPE_CODES[definition.type],
      documentation: definition.documentation ?? null,
    };
  });
}
