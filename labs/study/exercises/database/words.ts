/** Why a fault in the service's database was not tried. The English table determines the type. */
import type { Lang } from '../text.ts';

const en = {
  noDriver: 'This fault needs a native SQLite. Install Python 3, or run mqlab on Node.js 22.13 or newer.',
  staysLocked: 'The service keeps its database locked.',
  notBegun: (error: string) => `The check could not change the database: ${error}`,
  notEnded: (error: string) => `The check could not end a fault in the database: ${error}`,
  notSeen: "The check stalled a write to the database, but did not see the service take SQLite's write lock.",
  killed: 'The service was killed and restarted.',
};

export type DatabaseWords = typeof en;

const zh: DatabaseWords = {
  noDriver: '这个故障需要原生的 SQLite。请安装 Python 3，或者用 Node.js 22.13 及以上版本运行 mqlab。',
  staysLocked: '服务一直锁着数据库。',
  notBegun: (error) => `检查无法修改数据库：${error}`,
  notEnded: (error) => `检查无法结束数据库里的故障：${error}`,
  notSeen: '检查拖住了一次写库，却没有观察到服务持有 SQLite 的写锁。',
  killed: '服务被强杀，随后重启。',
};

export const DATABASE_WORDS: Readonly<Record<Lang, DatabaseWords>> = { en, zh };
