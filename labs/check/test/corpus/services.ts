// The corpus: each service, the verdict that `mqlab check` must reach, and the flags that a user would pass.
import { CLIENT_DEFAULTS } from './rows/client-defaults.ts';
import { FRAMEWORKS } from './rows/frameworks.ts';
import { INCIDENTS } from './rows/incidents.ts';
import { LISTED } from './rows/listed.ts';
import { RABBITMQ } from './rows/rabbitmq.ts';
import type { Service } from './rows/row.ts';
import { SINKS } from './rows/sinks.ts';
import { STATE } from './rows/state.ts';
import { SYSTEMS } from './rows/systems.ts';

export const SERVICES: readonly Service[] = [
  ...LISTED,
  ...STATE,
  ...SINKS,
  ...INCIDENTS,
  ...CLIENT_DEFAULTS,
  ...SYSTEMS,
  ...RABBITMQ,
  ...FRAMEWORKS,
];
