/** Decodes a file or a stream of any size in chunks. Its errors are InputErrors. */
import { basename } from 'node:path';
import { chunksOfUserFile } from '@mqlab/core/ports/real/user-files.ts';
import { EncodingError, FileDecoder } from '@mqlab/core/support/text-encoding.ts';
import { InputError } from './input-error.ts';

export function textOf(file: string, encoding?: string): AsyncGenerator<string> {
  return decoded(basename(file), bytesOf(file), encoding);
}

export async function* decoded(name: string, bytes: AsyncIterable<Buffer>, encoding?: string): AsyncGenerator<string> {
  const decoder = new FileDecoder(name, { encoding });
  try {
    for await (const piece of bytes) yield decoder.decode(piece);
    decoder.end();
  } catch (error) {
    throw error instanceof EncodingError ? new InputError(error.message) : error;
  }
}

async function* bytesOf(file: string): AsyncGenerator<Buffer> {
  try {
    yield* chunksOfUserFile(file);
  } catch (error) {
    throw new InputError(`${file}: cannot be read (${(error as NodeJS.ErrnoException).code ?? String(error)})`);
  }
}
