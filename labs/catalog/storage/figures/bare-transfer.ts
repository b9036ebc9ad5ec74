/** The reference for C56: what sendfile saves on this machine for a loop that only sends a cached file over loopback. */
import { medianFigure } from '@mqlab/bench/common/measure/median-figure.ts';
import { measureTransfer } from '@mqlab/bench/internal/micro/transfer.ts';
import type { Figure } from '@mqlab/reports/run-data.ts';

const FILE_BYTES = 128 * 2 ** 20;

export async function measureBareTransfer(pairs: number, sliceBytes: number): Promise<Record<string, Figure>> {
  const samples = await measureTransfer({ pairs, fileBytes: FILE_BYTES, sliceBytes }, () => {});
  const figure = (way: 'sendfile' | 'copy'): Figure =>
    medianFigure(
      samples.map((pair) => pair[way].cpuSecondsPerGb),
      'cpu-s/GB',
      'a bare loop that sends a cached file over loopback with only the broker’s network layer; CPU seconds of the sender',
    );
  return { 'bare.cpu.sendfile': figure('sendfile'), 'bare.cpu.copy': figure('copy') };
}
