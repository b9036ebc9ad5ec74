import { allCommands } from '@mqlab/labs/cli/all-commands.ts';
import { describe, expect, test } from 'vitest';
import { quietProgram } from '../../cli/test/run-program.ts';
import { skipped } from '../foreign/harness.ts';
import { kafkaClasspath } from '../foreign/java.ts';
import { JavaToolsHost, javaAlone } from '../foreign/java-tools-host.ts';
import { commandAt, KAFKA_SCRIPTS, notTakenOf } from './kafka-scripts.ts';

const program = await quietProgram(undefined, allCommands);

const at = kafkaClasspath();
const compared = KAFKA_SCRIPTS.filter(({ main }) => main !== undefined);

describe.skipIf('missing' in at && skipped("options of Kafka's scripts", at.missing))(
  "the option lists of Kafka's scripts",
  () => {
    test("every --help option of Kafka's scripts exists in the matching mqlab command, or is listed as unsupported with a reason", async () => {
      const { classpath } = at as { readonly classpath: string };
      let host = new JavaToolsHost(classpath);
      /** Some tools always exit their JVM. */
      const helpOf = (main: string, args: readonly string[]) =>
        host.run(main, args, '', 60_000).catch(() => {
          host = new JavaToolsHost(classpath);
          return javaAlone(classpath, main, args, 60_000);
        });
      const missing: string[] = [];
      for (const script of compared) {
        const reasons = notTakenOf(program, script);
        for (const { path, help = [] } of script.commands!) {
          const { stdout, stderr } = await helpOf(script.main!, [...help, '--help']);
          const listed = optionsIn(`${stdout}\n${stderr}`);
          expect(listed.length, `${script.name} ${help.join(' ')}`).toBeGreaterThan(0);
          const command = commandAt(program, path);
          const taken = new Set(command.options.map(({ long }) => long));
          for (const option of listed)
            if (!taken.has(option) && !reasons.has(option) && !OF_ALL.includes(option))
              missing.push(`${script.name} → mqlab ${path}: ${option}`);
        }
      }
      expect(missing).toEqual([]);
    });
  },
);

/** The parser adds this option to every command. */
const OF_ALL = ['--help'];

/** Matches joptsimple (`--name <String>` at the start of a line) and argparse4j (indented, comma-separated names). */
function optionsIn(help: string): string[] {
  const names = help
    .split('\n')
    .flatMap(
      (line) =>
        /^(?:\* | {2})?((?:-\w|--\w[\w.-]*)(?: [^,\s]+)?(?:, (?:-\w|--\w[\w.-]*)(?: [^,\s]+)?)*)(?:\s|$)/
          .exec(line)?.[1]
          ?.match(/--\w[\w.-]*/g) ?? [],
    );
  return [...new Set(names)];
}
