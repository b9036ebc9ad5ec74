/**
 * Pre-faults memory before a measurement, and frees it as fast as the page cache grows. The kernel reuses the most
 * recently freed pages first, so servers write into pages that are already backed.
 *
 * On a virtual machine, the host backs a page on its first touch, and that time is charged to the process that touches
 * it. A guest that reports free pages loses them again within seconds, so touching them once is not enough (see
 * `README.md`).
 *
 * Invariant: at most a quarter of the available memory is held, and only during `withMemoryReserve`. A measurement that
 * writes more continues in ordinary memory. Outside Linux, free memory is only touched once.
 */

import { readFileSync } from 'node:fs';
import { freemem } from 'node:os';
import { platformHas } from '@mqlab/core/ports/real/platform.ts';
import { libcFunction } from './libc.ts';
import { touchFreeMemory } from './touch-memory.ts';

const MIB = 1024 * 1024;
const RESERVE_BYTES_MAX = 4096 * MIB;
export const CHUNK_BYTES = 16 * MIB;
/** Freed in advance. This is more than a server writes between two polls. */
export const AHEAD_BYTES = 64 * MIB;
const LOOK_MS = 20;

/** The operating system calls that a reserve uses. */
interface Memory {
  /** Allocates and touches a chunk. Returns the function that frees it, or null if the allocation failed. */
  take(): (() => void) | null;
  cachedBytes(): number;
}

export class MemoryReserve {
  private readonly memory: Memory;
  private readonly bytesMax: number;
  private readonly chunks: (() => void)[] = [];

  constructor(memory: Memory, bytesMax: number) {
    this.memory = memory;
    this.bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.chunks.length * CHUNK_BYTES;
  }

  fill(): void {
    while (this.bytes + CHUNK_BYTES <= this.bytesMax) {
      const chunk = this.memory.take();
      if (chunk === null) return;
      this.chunks.push(chunk);
    }
  }

  async during<T>(window: () => Promise<T>): Promise<T> {
    this.fill();
    let cached = this.memory.cachedBytes();
    let owed = AHEAD_BYTES;
    const look = (): void => {
      const now = this.memory.cachedBytes();
      owed += Math.max(0, now - cached);
      cached = now;
      for (; owed > 0; owed -= CHUNK_BYTES) this.chunks.pop()?.();
    };
    look();
    const timer = setInterval(look, LOOK_MS);
    try {
      return await window();
    } finally {
      clearInterval(timer);
    }
  }

  free(): void {
    for (const chunk of this.chunks.splice(0)) chunk();
  }
}

/** All measurements in this process share one reserve. */
let reserve: MemoryReserve | null = null;

/** Wraps a whole run. `run` receives a description of the pre-faulted memory, for its report. */
export async function withMemoryReserve<T>(run: (touched: string) => Promise<T>): Promise<T> {
  if (reserve !== null) return run(wordsOf(reserve));
  const memory = systemMemory();
  if (memory === null) return run(`${gib(touchFreeMemory())}, once`);
  const available = Math.min(freemem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
  const own = new MemoryReserve(memory, Math.min(RESERVE_BYTES_MAX, available / 4));
  reserve = own;
  try {
    own.fill();
    return await run(wordsOf(own));
  } finally {
    own.free();
    reserve = null;
  }
}

/** Wraps a measurement in which a server writes. Outside `withMemoryReserve`, it only runs the measurement. */
export function withPrefaultedMemory<T>(window: () => Promise<T>): Promise<T> {
  return reserve === null ? window() : reserve.during(window);
}

function wordsOf({ bytes }: MemoryReserve): string {
  return `${gib(bytes)} before each measurement, released as the page cache grows`;
}

function gib(bytes: number): string {
  return `${(bytes / 1024 / MIB).toFixed(1)} GiB`;
}

const PROT_READ_WRITE = 3;
const MAP_PRIVATE_ANONYMOUS = 0x22;
const MAP_FAILED = -1;
const MADV_DONTFORK = 10;
const MADV_HUGEPAGE = 14;

/** Uses mmap instead of Buffers. Freeing huge pages is cheap, and does not depend on the garbage collector. */
function systemMemory(): Memory | null {
  if (!platformHas('proc')) return null;
  const mmap = libcFunction('intptr_t mmap(intptr_t at, size_t bytes, int prot, int flags, int fd, int64_t offset)');
  const madvise = libcFunction('int madvise(intptr_t at, size_t bytes, int advice)');
  const memset = libcFunction('intptr_t memset(intptr_t at, int value, size_t bytes)');
  const munmap = libcFunction('int munmap(intptr_t at, size_t bytes)');
  if (mmap === null || madvise === null || memset === null || munmap === null) return null;
  return {
    take() {
      const at = mmap(0, CHUNK_BYTES, PROT_READ_WRITE, MAP_PRIVATE_ANONYMOUS, -1, 0);
      if (Number(at) === MAP_FAILED) return null;
      for (const advice of [MADV_HUGEPAGE, MADV_DONTFORK]) madvise(at, CHUNK_BYTES, advice);
      memset(at, 1, CHUNK_BYTES);
      return () => void munmap(at, CHUNK_BYTES);
    },
    cachedBytes: () => Number(/^Cached:\s+(\d+)/m.exec(readFileSync('/proc/meminfo', 'latin1'))?.[1] ?? 0) * 1024,
  };
}
