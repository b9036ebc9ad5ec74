import { CLUSTER_GUARDS } from './cluster.ts';
import { CONTROLLER_ONLY_GUARDS } from './controllers.ts';
import { GROUP_GUARDS } from './groups.ts';
import type { Guard } from './guard.ts';
import { RECORD_GUARDS } from './records.ts';
import { SHARE_GUARDS } from './shares.ts';
import { TOKEN_GUARDS } from './tokens.ts';
import { TOPIC_GUARDS } from './topics.ts';
import { TRANSACTION_GUARDS } from './transactions.ts';

/** The authorization checks of broker listeners. */
export const GUARDS: readonly Guard[] = [
  ...RECORD_GUARDS,
  ...TOPIC_GUARDS,
  ...GROUP_GUARDS,
  ...TRANSACTION_GUARDS,
  ...SHARE_GUARDS,
  ...TOKEN_GUARDS,
  ...CLUSTER_GUARDS,
];

/** The authorization checks of controller listeners. If an API has two guards, the later one applies. */
export const CONTROLLER_GUARDS: readonly Guard[] = [...GUARDS, ...CONTROLLER_ONLY_GUARDS];
