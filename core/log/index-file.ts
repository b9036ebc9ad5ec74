import { type File, type Files, isPassing } from '../ports/files.ts';

/**
 * A sorted file of fixed-size entries. It is the base of the offset index and the time index.
 *
 * There is no mmap, and the entries are not all kept in memory: the index of a 1 GiB segment is 2 MiB, and a broker has
 * thousands of segments. Only a tail of at most one page is in memory, allocated on demand. An idle partition costs
 * nothing and a busy one 4 KiB. A lookup near the log end stays in memory. Elsewhere, a binary search reads at most 9
 * pages from the page cache, through one buffer that all indexes share.
 *
 * Invariant: entry i is in the file if i < `writtenCount`, and otherwise in the tail. The file is opened on demand, and
 * only the index that owns the shared page keeps it open. The tail exceeds one page only during a file descriptor
 * shortage. The file may lag behind the log: it is rebuilt after a crash, and `write` is called before a clean close.
 * `save` copies the tail to the file and keeps it in memory.
 */
const PAGE_BYTES = 4096;
const INITIAL_TAIL_ENTRIES = 4;

/** A single-entry cache of the page that any index read last. */
let page: Buffer | null = null;
let pageOwner: IndexFile | null = null;
let pageNumber = -1;

export class IndexFile {
  private readonly files: Files;
  private currentPath: string;
  private readonly entryBytes: number;
  private readonly entriesPerPage: number;
  private readonly entriesMax: number;
  private file: File | null = null;
  /** The current file length, if known. */
  private fileBytes: number | null;
  private writtenCount: number;
  private tailCount = 0;
  /** The leading entries of the tail that are also in the file. */
  private savedTailCount = 0;
  private tail: Buffer | null = null;
  /** Changed since the last flush. */
  private isDirty = false;

  /** The file's length in bytes when the index was opened; null when it was absent. */
  readonly foundBytes: number | null;

  constructor(files: Files, path: string, entryBytes: number, bytesMax: number, foundBytes: number | null) {
    this.files = files;
    this.currentPath = path;
    this.entryBytes = entryBytes;
    this.entriesPerPage = Math.floor(PAGE_BYTES / entryBytes);
    this.entriesMax = Math.floor(bytesMax / entryBytes);
    this.foundBytes = foundBytes;
    this.fileBytes = foundBytes;
    this.writtenCount = Math.floor((foundBytes ?? 0) / entryBytes);
  }

  get path(): string {
    return this.currentPath;
  }

  get count(): number {
    return this.writtenCount + this.tailCount;
  }

  get isFull(): boolean {
    return this.count >= this.entriesMax;
  }

  get bytes(): number {
    return this.count * this.entryBytes;
  }

  /** Whether the file exists and has exactly the current entries. */
  get isSaved(): boolean {
    return this.savedTailCount === this.tailCount && this.fileBytes === this.bytes;
  }

  /** Whether there are no entries, and none that were removed could still be on disk. */
  get isUnused(): boolean {
    return this.count === 0 && !this.isDirty && (this.fileBytes ?? 0) === 0;
  }

  /** Reserves one entry. The caller must fill it immediately, at position `at` in `buffer`. */
  next(): { readonly buffer: Buffer; readonly at: number } {
    if (this.tailCount >= this.entriesPerPage) this.makeRoom();
    const at = this.tailCount * this.entryBytes;
    let tail = this.tail;
    if (tail === null || at === tail.length) {
      const held = tail === null ? 0 : tail.length / this.entryBytes;
      const doubled = Math.max(INITIAL_TAIL_ENTRIES, held * 2);
      const entries = held < this.entriesPerPage ? Math.min(doubled, this.entriesPerPage) : doubled;
      const grown = Buffer.allocUnsafeSlow(entries * this.entryBytes);
      tail?.copy(grown);
      tail = grown;
      this.tail = tail;
    }
    this.tailCount++;
    return { buffer: tail, at };
  }

  /**
   * The batch is already in the log, so this must not fail. If no file descriptor is available, the entries stay in
   * memory.
   */
  private makeRoom(): void {
    try {
      this.write();
      this.close();
    } catch (error) {
      if (!isPassing(error)) throw error;
    }
  }

  /** Returns entry `index`. Read it immediately, because the next call on any index reuses the memory. */
  entry(index: number): { readonly buffer: Buffer; readonly at: number } {
    if (index >= this.writtenCount) {
      return { buffer: this.tail!, at: (index - this.writtenCount) * this.entryBytes };
    }
    const wanted = Math.floor(index / this.entriesPerPage);
    if (page === null) page = Buffer.allocUnsafeSlow(PAGE_BYTES);
    if (pageOwner !== this || pageNumber !== wanted) {
      if (pageOwner !== this) pageOwner?.close();
      pageOwner = null;
      const pageBytes = this.entriesPerPage * this.entryBytes;
      this.open().readInto(page.subarray(0, pageBytes), wanted * pageBytes);
      pageOwner = this;
      pageNumber = wanted;
    }
    return { buffer: page, at: (index - wanted * this.entriesPerPage) * this.entryBytes };
  }

  /**
   * Counts the leading entries for which `holds` is true. It must be true for a prefix of the entries and false for the
   * rest.
   */
  countWhile(holds: (buffer: Buffer, at: number) => boolean): number {
    let low = 0;
    let high = this.count;
    const narrow = (index: number): void => {
      if (index < low || index >= high) return;
      const { buffer, at } = this.entry(index);
      if (holds(buffer, at)) low = index + 1;
      else high = index;
    };
    // Most lookups are near the log end, so check the tail first.
    if (this.tailCount > 0 && this.writtenCount > 0 && holds(this.tail!, 0)) low = this.writtenCount + 1;
    else if (pageOwner === this) {
      // A sequential reader finds its entry in the cached page or the next one.
      const first = pageNumber * this.entriesPerPage;
      narrow(first);
      narrow(Math.min(first + this.entriesPerPage, this.writtenCount) - 1);
      narrow(first + 2 * this.entriesPerPage - 1);
    }
    while (low < high) narrow((low + high) >>> 1);
    return low;
  }

  truncate(count: number): void {
    if (count >= this.count) return;
    if (count < this.writtenCount) {
      this.open().truncate(count * this.entryBytes);
      this.fileBytes = count * this.entryBytes;
      this.writtenCount = count;
      this.tailCount = 0;
      this.isDirty = true;
      this.forgetPage();
    } else {
      this.tailCount = count - this.writtenCount;
    }
    this.savedTailCount = Math.min(this.savedTailCount, this.tailCount);
  }

  /**
   * Removes all entries. The file is truncated at the next write. That is safe, because recovery after another crash
   * would rebuild it anyway.
   */
  reset(): void {
    this.writtenCount = 0;
    this.tailCount = 0;
    this.savedTailCount = 0;
    this.isDirty = true;
    this.forgetPage();
  }

  /** Copies the tail to the file, creating it if necessary, and truncates partial and removed entries. */
  save(): void {
    // At shutdown, thousands of unchanged logs are closed.
    if (this.isSaved) return;
    const bytes = (this.writtenCount + this.savedTailCount) * this.entryBytes;
    const file = this.open();
    if (file.size !== bytes) file.truncate(bytes);
    this.fileBytes = bytes;
    if (this.savedTailCount === this.tailCount) return;
    file.append([this.tail!.subarray(this.savedTailCount * this.entryBytes, this.tailCount * this.entryBytes)]);
    this.savedTailCount = this.tailCount;
    this.fileBytes = this.bytes;
    this.isDirty = true;
  }

  /** Moves the tail to the file. */
  write(): void {
    this.save();
    if (this.tailCount === 0) return;
    this.writtenCount += this.tailCount;
    this.tailCount = 0;
    this.savedTailCount = 0;
    this.forgetPage();
  }

  /** Writes the tail and fsyncs the file. */
  async flush(): Promise<void> {
    this.write();
    if (!this.isDirty) return;
    this.isDirty = false;
    try {
      await this.open().flush();
    } catch (error) {
      this.isDirty = true;
      throw error;
    }
  }

  /** Frees the tail and closes the file. The index stays usable. */
  release(): void {
    this.write();
    this.tail = null;
    this.close();
  }

  close(): void {
    this.file?.close();
    this.file = null;
    this.forgetPage();
  }

  rename(path: string): void {
    this.close();
    if (this.files.exists(this.currentPath)) this.files.rename(this.currentPath, path);
    this.currentPath = path;
  }

  /** Updates the path after the directory was renamed. An open descriptor stays valid. */
  movedTo(path: string): void {
    this.currentPath = path;
  }

  private open(): File {
    this.file ??= this.files.open(this.currentPath, 'create');
    return this.file;
  }

  private forgetPage(): void {
    if (pageOwner === this) pageOwner = null;
  }
}
