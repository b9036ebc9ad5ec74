/** The messages whose call a fault has failed or held, or that it had delivered again. A rig itself knows no faults. */
import type { Fault } from '../plan/fault.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';

/** For each message, the fault and the size of the run that touched it. */
type Touched = Map<Message, { readonly fault: Fault; readonly size: number }>;

const ofRigs = new WeakMap<Rig, Touched>();

export function touchedOn(rig: Rig): Touched {
  if (!ofRigs.has(rig)) ofRigs.set(rig, new Map());
  return ofRigs.get(rig)!;
}
