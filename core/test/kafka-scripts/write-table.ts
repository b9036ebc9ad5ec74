/** Writes the table of Kafka's scripts into `core/docs/tools.md`; `kafka-scripts.test.ts` says when it is out of date. */
import { readFileSync, writeFileSync } from 'node:fs';
import { allCommands } from '@mqlab/labs/cli/all-commands.ts';
import { quietProgram } from '../../cli/test/run-program.ts';
import { scriptsTable } from './kafka-scripts.ts';

const manual = new URL('../../docs/tools.md', import.meta.url);
const text = readFileSync(manual, 'utf8');
const at = text.indexOf("| Kafka's script |");
writeFileSync(
  manual,
  `${(at < 0 ? text : text.slice(0, at)).trimEnd()}\n\n${scriptsTable(await quietProgram(undefined, allCommands))}\n`,
);
