import { message, string } from '../../protocol/schema.ts';

/** Clears the ELR and last known ELR of a topic's partitions, or of all partitions if the name is empty (KIP-966). */
export const ClearElrRecord = message('ClearElrRecord', { versions: '0', flexible: '0+' }, { topicName: string() });
