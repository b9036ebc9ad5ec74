import { brokerCommand } from './commands/broker.ts';
import { runProgram } from './kit/program.ts';

/**
 * Entry point of the start image (`start-image.ts`): `mqlab broker` alone. The image is a script, so it cannot use
 * top-level await.
 */
void runProgram([brokerCommand()]);
