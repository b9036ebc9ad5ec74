/** The lifetime of a command that runs with `--temporary`. */
import { canStdinClose, onLifelineEnd } from '../../local-cluster/lifeline.ts';
import { onParentExit } from './npx-end.ts';

/** Calls `stop` when stdin closes. If stdin cannot close, calls it when the parent process exits. */
export function onOwnerGone(what: string, log: (message: string) => void, stop: (why: string) => void): void {
  if (canStdinClose()) return onLifelineEnd(() => stop('stdin closed'));
  log(`stdin is not a pipe or a terminal: the ${what} runs until it gets a signal or its parent process exits`);
  onParentExit(() => stop('the parent process exited'));
}
