/**
 * Reports each use of a `node:sqlite` connection during a check. A handler often reaches SQLite through its own
 * repository class, where `instrument` cannot see the transaction that a crash must roll back.
 */

/** Node 20 has neither the module nor its types. */
interface Sqlite {
  readonly DatabaseSync: { readonly prototype: Record<'exec' | 'prepare', (sql: string) => unknown> };
}

let watchers = 0;
let restore = (): void => {};

/**
 * Wraps `exec` and `prepare` until the returned function is called. Concurrent checks share one wrapper, which calls
 * the `onUse` of the first.
 */
export function watchSqlite(onUse: (database: object) => void): () => void {
  // Loading the module prints a warning on some Node.js versions, so it is watched only if it is already loaded.
  const isLoaded = (process as { moduleLoadList?: string[] }).moduleLoadList?.includes('NativeModule sqlite');
  const sqlite = isLoaded ? (process.getBuiltinModule?.('node:sqlite') as Sqlite | undefined) : undefined;
  const prototype = sqlite?.DatabaseSync.prototype;
  if (prototype === undefined) return () => {};
  if (watchers++ === 0) {
    const originals = { exec: prototype.exec, prepare: prototype.prepare };
    for (const [name, original] of Object.entries(originals)) {
      Reflect.set(prototype, name, function (this: object, ...args: unknown[]) {
        onUse(this);
        return Reflect.apply(original, this, args);
      });
    }
    restore = () => void Object.assign(prototype, originals);
  }
  return () => {
    if (--watchers === 0) restore();
  };
}
