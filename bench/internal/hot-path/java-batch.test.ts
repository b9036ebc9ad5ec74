import { RecordBatch } from '@mqlab/core/protocol/record-batch.ts';
import { validateRecords } from '@mqlab/core/protocol/record-validation.ts';
import { expect, test } from 'vitest';
import { javaBatch } from './java-batch.ts';

/** The first bytes that the Java client of Apache Kafka 4.3.1 writes. */
const HEADERS = [
  ['gzip', '1f8b0800'],
  ['snappy', '82534e4150505900'],
  ['lz4', '04224d18604082'],
  ['zstd', '28b52ffd0058'],
] as const;

test.each(HEADERS)('a %s batch is valid and has the frame header of the Java client', (compression, header) => {
  const { bytes, uncompressedBytes } = javaBatch(compression, 200_000);
  const batch = new RecordBatch(bytes);
  expect(batch.recordBytes.toString('hex', 0, header.length / 2)).toBe(header);
  expect(batch.isCrcValid).toBe(true);
  expect(validateRecords(batch)).toMatchObject({ kind: 'valid' });
  expect(bytes.length).toBeLessThan(uncompressedBytes / 2);
});
