/**
 * Tells the user, once per command, that native addons did not load.
 *
 * The command's main thread prints the line when it first misses an addon. It then sets MQLAB_ADDON_NOTICE=off, so that
 * the processes that it starts print nothing. Worker threads and programs that import mqlab never print it.
 */
import { missingAddons, onAddonFailure } from '../../addons/addons.ts';
import { note } from './output.ts';

const START = 'mqlab: native addons did not load';

export function watchAddons(): void {
  onAddonFailure(() => {
    if (isDue()) noteOnce(`${START} (${missingAddons().join(', ')}). mqlab is slower, but the data is the same.`);
  });
}

/**
 * Returns true if this line of a child's log is the notice, and prints it unless this command already has. Children
 * print it if they miss an addon that the command itself has not needed.
 */
export function relaysAddonNotice(line: string): boolean {
  if (!line.startsWith(START)) return false;
  if (isDue()) noteOnce(line);
  return true;
}

function isDue(): boolean {
  return process.env.MQLAB_ADDON_NOTICE !== 'off';
}

function noteOnce(line: string): void {
  process.env.MQLAB_ADDON_NOTICE = 'off';
  note(line);
}
