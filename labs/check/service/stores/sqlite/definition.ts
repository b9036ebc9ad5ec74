import type { FileStore } from '../definition.ts';
import { mayHoldSqliteLock } from './locks.ts';

export const sqlite: FileStore = {
  name: 'sqlite',
  title: 'SQLite',
  mentions: /sqlite/i,
  extension: /\.(db|sqlite3?)$/i,
  client: { names: /^sqlite3$/, language: 'sql' },
  pathIn(value) {
    const file =
      /^(?:jdbc:sqlite:|sqlite3?(?:\+\w+)?:(?:\/\/\/?)?)(?:file:)?([^?]*)/i.exec(value) ??
      /^(?:file:|Data Source=)?([^?;:=]+\.(?:db|sqlite3?))(?:[?;].*)?$/i.exec(value);
    return file?.[1]?.replace(/^:memory:$/, '');
  },
  open: async (name, path) => (await import('./reader.ts')).open(name, path),
  mayHoldLock: mayHoldSqliteLock,
};
