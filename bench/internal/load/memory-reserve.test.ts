import { afterEach, expect, test, vi } from 'vitest';
import { AHEAD_BYTES, CHUNK_BYTES, MemoryReserve } from './memory-reserve.ts';

afterEach(() => vi.useRealTimers());

function machine(chunksMax: number) {
  const state = { held: 0, cached: 1e9 };
  const take = () => {
    if (state.held === chunksMax) return null;
    state.held++;
    return () => void state.held--;
  };
  return { state, reserve: new MemoryReserve({ take, cachedBytes: () => state.cached }, 20 * CHUNK_BYTES) };
}

test('MemoryReserve releases memory as the page cache grows during a measurement, and reserves it again afterwards', async () => {
  vi.useFakeTimers();
  const { state, reserve } = machine(100);
  const heldAfter = (chunks: number): number => {
    state.cached += chunks * CHUNK_BYTES;
    vi.advanceTimersByTime(100);
    return state.held;
  };
  const first = 20 - AHEAD_BYTES / CHUNK_BYTES;
  expect(await reserve.during(async () => [0, 3, -10, 2, 50].map(heldAfter))).toEqual([
    first,
    first - 3,
    first - 3,
    first - 5,
    0,
  ]);
  await expect(reserve.during(() => Promise.reject(new Error('the server fell out')))).rejects.toThrow('fell out');
  expect(heldAfter(5)).toBe(first);
  reserve.free();
  expect(state.held).toBe(0);
});

test('MemoryReserve.fill() stops at the available memory if that is less than requested', () => {
  const { reserve } = machine(2);
  reserve.fill();
  expect(reserve.bytes).toBe(2 * CHUNK_BYTES);
});
