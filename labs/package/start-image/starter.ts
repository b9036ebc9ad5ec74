/** Runs one start image of the package. `write-images.ts` compiles this file to CommonJS, once for each image. */
import { join } from 'node:path';
import { runImage } from '@mqlab/core/cli/image-code.ts';
import { codeDirectory } from './code-directory.ts';

/** The image's file name, which the build fills in. */
declare const IMAGE: string;

const directory = codeDirectory(__dirname);
// V8 rejects the cache of another version, so each Node.js that uses this package has its own.
runImage(join(__dirname, IMAGE), directory && join(directory, `${IMAGE}.${process.version}-${process.arch}.code`));
