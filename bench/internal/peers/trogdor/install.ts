/** Installs Trogdor, Apache Kafka's distributed load generator, and builds the commands that start it. */
import { posixWord } from '@mqlab/core/support/shell-word.ts';
import { findJars, installJars, type Jars } from '../maven.ts';

const POM = new URL('pom.xml', import.meta.url);
const MAIN_CLASSES = {
  agent: 'org.apache.kafka.trogdor.agent.Agent',
  coordinator: 'org.apache.kafka.trogdor.coordinator.Coordinator',
} as const;
/** An agent that continued after an OutOfMemoryError would look like a slow cluster. */
const AGENT_JVM: readonly string[] = ['-Xmx2g', '-XX:+ExitOnOutOfMemoryError'];

export type TrogdorRole = keyof typeof MAIN_CLASSES;

export function trogdorJars(): Jars {
  return findJars(POM);
}

/** Returns the arguments of `java`. At the level `info`, Trogdor would log task specs with their credentials. */
export function trogdorArgs(classpath: string, role: TrogdorRole, configFile: string, node: string): string[] {
  const logLevel = '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn';
  return [logLevel, '-cp', classpath, MAIN_CLASSES[role], '-c', configFile, '-n', node];
}

export async function installTrogdor(print: (line: string) => void): Promise<void> {
  await installJars(POM, print);
  const jars = trogdorJars();
  if ('missing' in jars) throw new Error(`Cannot use Trogdor: ${jars.missing}`);
  const java = (jvm: readonly string[], role: TrogdorRole): string =>
    ['java', ...jvm, ...trogdorArgs(jars.classpath, role, 'trogdor.conf', 'node0')].map(posixWord).join(' ');
  print(`
Warning: Trogdor has no authentication, listens on all interfaces, and runs commands for anyone who can reach it.
Allow only your own machines to connect to ports 8888 and 8889.

1. Install Trogdor on each machine that generates load, and list all of them in trogdor.conf:
  {
    "platform": "org.apache.kafka.trogdor.basic.BasicPlatform",
    "nodes": {
      "node0": { "hostname": "load-0", "trogdor.agent.port": 8888, "trogdor.coordinator.port": 8889 },
      "node1": { "hostname": "load-1", "trogdor.agent.port": 8888 }
    }
  }
2. Start an agent on each machine, with that machine's node name after -n:
  ${java(AGENT_JVM, 'agent')}
3. Start the coordinator on node0:
  ${java([], 'coordinator')}
4. Add --trogdor http://load-0:8889 to mqlab capacity --load-test.`);
}
