import { existsSync } from 'node:fs';
import { type File, type Files, FilesError, type OpenMode } from '../files.ts';

/**
 * Simulates a full disk while a control file exists: anything that would grow a file fails with ENOSPC. For tests that
 * cannot mount a small file system.
 *
 * Invariant: the returned files are the wrapped port's own objects, because sendfile needs them.
 */
export function fullWhile(files: Files, controlFile: string): Files {
  const guard = (path: string, operation: string): void => {
    if (existsSync(controlFile)) throw new FilesError('ENOSPC', path, operation);
  };
  return {
    open: (path, mode) => guarded(files.open(path, mode), mode, guard),
    exists: (path) => files.exists(path),
    sizeOf: (path) => files.sizeOf(path),
    list: (path) => files.list(path),
    makeDirectory: (path) => files.makeDirectory(path),
    rename: (from, to) => files.rename(from, to),
    remove: (path) => files.remove(path),
    flushDirectory: (path) => files.flushDirectory(path),
    lock: (path) => files.lock(path),
    freeBytes: (path) => (existsSync(controlFile) ? 0 : files.freeBytes(path)),
    totalBytes: (path) => files.totalBytes(path),
    absolutePath: (path) => files.absolutePath(path),
    modifiedMs: (path) => files.modifiedMs?.(path) ?? null,
    setModifiedMs: (path, modifiedMs) => files.setModifiedMs?.(path, modifiedMs),
    changedAt: (path) => files.changedAt?.(path) ?? null,
    handlesMax: () => files.handlesMax?.() ?? null,
    onShortage: (giveBack) => files.onShortage?.(giveBack) ?? (() => {}),
    hasRoom: () => files.hasRoom?.() ?? true,
    whenRoom: () => files.whenRoom?.() ?? null,
  };
}

function guarded(file: File, mode: OpenMode, guard: (path: string, operation: string) => void): File {
  if (mode === 'read') return file;
  const append = file.append.bind(file);
  const writeAt = file.writeAt.bind(file);
  const truncate = file.truncate.bind(file);
  file.append = (parts) => {
    guard(file.path, 'append');
    return append(parts);
  };
  file.writeAt = (bytes, position) => {
    if (position + bytes.byteLength > file.size) guard(file.path, 'writeAt');
    writeAt(bytes, position);
  };
  file.truncate = (size) => {
    if (size > file.size) guard(file.path, 'truncate');
    truncate(size);
  };
  return file;
}
