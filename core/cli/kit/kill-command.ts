/** The command with which a user stops a process. Windows can only kill it. */
export function killCommand(pid: number | undefined, signal: 'SIGTERM' | 'SIGKILL'): string {
  if (process.platform === 'win32') return `taskkill /f /t /pid ${pid}`;
  return signal === 'SIGKILL' ? `kill -9 ${pid}` : `kill ${pid}`;
}
