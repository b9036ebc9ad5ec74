/**
 * The contents of a simulated file, both in the page cache and on disk.
 *
 * Invariant: applying a layer's undo pages to the current bytes gives the contents at the start of that layer. The
 * start of the oldest layer is durable. An append needs no undo page. A flush closes a layer when it starts and drops
 * it when it completes, so bytes written in between are still at risk.
 *
 * | layers[0]: durable → first flush call | layers[1]: → second flush call | … | last: → now |
 */
import type { SimRandom } from './random.ts';

const PAGE_BYTES = 4096;
const SECTOR_BYTES = 512;
const EMPTY = Buffer.alloc(0);

interface Layer {
  /** The length at the layer's start. */
  readonly baseSize: number;
  /** The contents of each modified page at the layer's start, by page number. */
  readonly undo: Map<number, Buffer>;
}

/** The effect of a power loss on a file's unflushed pages. */
export type PowerCutOutcome = 'untouched' | 'lost' | 'kept' | 'prefix' | 'holes';

export class Inode {
  readonly kind = 'file';
  data: Buffer = EMPTY;
  size = 0;
  linked = true;
  /** The preallocated bytes, independent of the length. */
  reservedBytes = 0;
  handleCount = 0;
  /** By the wall clock of the last writer. */
  modifiedMs = 0;
  /** The disk's change counter when the file last changed. */
  changedAt = 0;
  #layers: Layer[] = [{ baseSize: 0, undo: new Map() }];

  write(bytes: Uint8Array, position: number): void {
    if (bytes.byteLength === 0) return;
    const end = position + bytes.byteLength;
    if (position < this.size) this.#saveForUndo(position, end);
    this.#grow(end);
    if (position > this.size) this.data.fill(0, this.size, position);
    this.data.set(bytes, position);
    this.size = Math.max(this.size, end);
  }

  read(target: Uint8Array, position: number): number {
    const count = Math.max(0, Math.min(target.byteLength, this.size - position));
    if (count > 0) target.set(this.data.subarray(position, position + count), 0);
    return count;
  }

  truncate(size: number): void {
    if (size < this.size) {
      this.#saveForUndo(size, this.size);
    } else {
      this.#grow(size);
      this.data.fill(0, this.size, size);
    }
    this.size = size;
  }

  /** The disk space that the file uses. */
  get allocatedBytes(): number {
    return Math.max(this.size, this.reservedBytes);
  }

  /** Starts a flush of everything written so far. Pass the result to `flushed` on completion. */
  beginFlush(): Layer {
    const layer: Layer = { baseSize: this.size, undo: new Map() };
    this.#layers.push(layer);
    return layer;
  }

  flushed(token: Layer): void {
    const index = this.#layers.indexOf(token);
    if (index > 0) this.#layers.splice(0, index);
  }

  get isClean(): boolean {
    return this.size === this.#layers[0]!.baseSize && this.#layers.every((layer) => layer.undo.size === 0);
  }

  /** Returns the contents that are guaranteed to be on disk. */
  durable(): Buffer {
    const layers = this.#layers;
    const longest = layers.reduce((size, layer) => Math.max(size, layer.baseSize), this.size);
    const image = Buffer.alloc(longest);
    image.set(this.data.subarray(0, this.size));
    for (let index = layers.length - 1; index >= 0; index -= 1) {
      for (const [page, bytes] of layers[index]!.undo) image.set(bytes, page * PAGE_BYTES);
    }
    return image.subarray(0, layers[0]!.baseSize);
  }

  /** Applies a power loss: each unflushed page is kept, lost or torn. */
  powerCut(random: SimRandom, takesAll = false): PowerCutOutcome {
    if (this.isClean) return 'untouched';
    const durable = this.durable();
    const outcome = takesAll ? 'lost' : (['lost', 'kept', 'prefix', 'holes'] as const)[random.integer(4)]!;
    switch (outcome) {
      case 'lost':
        this.#become(Buffer.from(durable));
        break;
      case 'kept':
        this.#become(Buffer.from(this.data.subarray(0, this.size)));
        break;
      case 'prefix':
        this.#become(this.#prefixSurvives(durable, random));
        break;
      case 'holes':
        this.#become(this.#someSurvive(durable, random));
        break;
      default:
        throw new Error(`unknown outcome ${outcome satisfies never}`);
    }
    return outcome;
  }

  /** Pages reached the disk in order, until one was torn at a random byte. */
  #prefixSurvives(durable: Buffer, random: SimRandom): Buffer {
    const pages = this.#dirtyPages(durable.byteLength);
    const image = this.#imageOver(durable);
    const whole = random.integer(pages.length);
    let end = durable.byteLength;
    for (let index = 0; index <= whole; index += 1) {
      const page = pages[index]!;
      const cut = index < whole ? PAGE_BYTES : random.integer(PAGE_BYTES);
      this.#copyPage(image, page, 0, cut);
      end = Math.max(end, Math.min(page * PAGE_BYTES + cut, this.size));
    }
    const shrank = this.size < durable.byteLength && random.chance(0.5);
    return image.subarray(0, shrank ? this.size : end);
  }

  /** Each page is independently kept, lost, or torn at a sector boundary. Unwritten ranges read as zeros. */
  #someSurvive(durable: Buffer, random: SimRandom): Buffer {
    const image = this.#imageOver(durable);
    for (const page of this.#dirtyPages(durable.byteLength)) {
      const fate = random.integer(3);
      if (fate === 0) this.#copyPage(image, page, 0, PAGE_BYTES);
      else if (fate === 1) this.#copyPage(image, page, 0, random.integer(PAGE_BYTES / SECTOR_BYTES) * SECTOR_BYTES);
    }
    return image.subarray(0, random.chance(0.75) ? this.size : durable.byteLength);
  }

  #imageOver(durable: Buffer): Buffer {
    const image = Buffer.alloc(Math.max(durable.byteLength, this.size));
    image.set(durable);
    return image;
  }

  #copyPage(image: Buffer, page: number, from: number, to: number): void {
    const start = page * PAGE_BYTES;
    const end = Math.min(start + to, this.size);
    if (end > start + from) image.set(this.data.subarray(start + from, end), start + from);
  }

  #dirtyPages(durableSize: number): number[] {
    const pages = new Set<number>();
    for (const layer of this.#layers) for (const page of layer.undo.keys()) pages.add(page);
    for (let page = Math.floor(durableSize / PAGE_BYTES); page * PAGE_BYTES < this.size; page += 1) pages.add(page);
    if (pages.size === 0) pages.add(Math.floor(this.size / PAGE_BYTES));
    return [...pages].sort((a, b) => a - b);
  }

  #become(content: Buffer): void {
    this.data = content;
    this.size = content.byteLength;
    this.#layers = [{ baseSize: this.size, undo: new Map() }];
  }

  /** Saves the pages of [from, to) as they were at the start of the newest layer. */
  #saveForUndo(from: number, to: number): void {
    const { baseSize, undo } = this.#layers[this.#layers.length - 1]!;
    const end = Math.min(to, baseSize);
    for (let page = Math.floor(from / PAGE_BYTES); page * PAGE_BYTES < end; page += 1) {
      if (undo.has(page)) continue;
      const start = page * PAGE_BYTES;
      undo.set(page, Buffer.from(this.data.subarray(start, Math.min(start + PAGE_BYTES, baseSize))));
    }
  }

  #grow(size: number): void {
    if (size <= this.data.byteLength) return;
    const larger = Buffer.allocUnsafe(Math.max(size, 2 * this.data.byteLength, 1024));
    larger.set(this.data.subarray(0, Math.max(this.size, 0)));
    this.data = larger;
  }
}
