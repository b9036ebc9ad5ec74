/** The frameworks that a check recognizes. Only this directory has their names. */
import { celery } from './celery.ts';
import { dramatiq } from './dramatiq.ts';
import { faststream } from './faststream.ts';
import type { Framework, Transport } from './framework.ts';
import { nestjs } from './nestjs.ts';
import { spring } from './spring.ts';

export const FRAMEWORKS: readonly Framework[] = [celery, dramatiq, faststream, nestjs, spring];

export function frameworkNamed(id: string | undefined): Framework | undefined {
  return FRAMEWORKS.find((each) => each.id === id);
}

export function transportOf(framework: Framework | undefined, broker: string): Transport | undefined {
  return framework?.transports.find((each) => each.broker === broker);
}

/** The first framework whose pattern of this kind matches one of the texts. */
export function frameworkWith(
  sign: 'log' | 'wire' | 'control' | 'secondary',
  broker: string,
  ...texts: readonly string[]
): Framework | undefined {
  return FRAMEWORKS.find((each) => texts.some((text) => transportOf(each, broker)?.[sign]?.test(text)));
}
