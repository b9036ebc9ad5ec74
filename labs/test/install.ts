// `npm run test:install`: downloads and builds the libraries that `npm run test:interop` needs. It writes only to
// caches. Java, Maven, Go and Python must be installed. Exits with 1 if a step fails, after it has run the others.

import { join, resolve } from 'node:path';
import { type Missing, runTool } from '@mqlab/bench/common/toolchains/build.ts';
import { goBinaries } from '@mqlab/bench/common/toolchains/go.ts';
import { resolveJars } from '@mqlab/bench/common/toolchains/java.ts';
import { QUICK_JVM } from '@mqlab/bench/common/toolchains/jvm.ts';
import { pythonEnvironment } from '@mqlab/bench/common/toolchains/python.ts';
import { archiveKafkaClasses } from '@mqlab/core/test/foreign/class-archive.ts';
import { kafkaClasspath } from '@mqlab/core/test/foreign/java.ts';
import { CLIENTS } from '@mqlab/core/test/registry/clients.ts';
import { buildPrograms, type Language } from '../check/test/harness/programs.ts';
import { ARM64, runtimeOf, WINDOWS } from '../package/platforms/test/systems.ts';
import { EXERCISES, type Language as ExerciseLanguage } from '../study/exercises/catalog.ts';
import { dependenciesOf } from '../study/exercises/test/submit.ts';

type Step = readonly [name: string, run: () => Promise<object | Missing>];

const ROOT = resolve(import.meta.dirname, '../..');
const INSTALL_MS_MAX = 600_000;

// Jars are expected to be missing, so an offline attempt would only cost another start of Maven.
process.env.MQLAB_JAVA ??= '1';
process.env.MAVEN_OPTS ??= QUICK_JVM.join(' ');

const at = (path: string): string => join(ROOT, path);

const peer = (name: string): Step => [
  `the jars of ${name}`,
  async () => {
    const args = [at('core/cli/mqlab.js'), 'bench', 'install', name];
    const { code, text } = await runTool(process.execPath, args, INSTALL_MS_MAX);
    return code === 0 ? {} : { missing: text.trim() };
  },
];

const jars = (directory: string): Step => [`the jars of ${directory}`, () => resolveJars(at(`${directory}/pom.xml`))];

const corpus = (language: Language): Step => [
  `the corpus's ${language} services`,
  () => buildPrograms(at('labs/check/test/corpus'), language),
];

const registryClient = (name: keyof typeof CLIENTS): Step => [`the Schema Registry's ${name} client`, CLIENTS[name]];

const exercises = (language: ExerciseLanguage): Step => [
  `the exercises' ${language} libraries`,
  async () => {
    for (const each of EXERCISES) {
      const found = await dependenciesOf(each, language);
      if (typeof found !== 'string') return found;
    }
    return {};
  },
];

/** The lists run concurrently. All Maven steps are in one list, because Maven does not lock its local repository. */
const LISTS: readonly (readonly Step[])[] = [
  [
    ...['kafka', 'rocketmq', 'artemis', 'trogdor'].map(peer),
    // Otherwise, the first test files all compile them at once.
    ['the Java test clients', async () => kafkaClasspath()],
    ["the archive of Kafka's classes", archiveKafkaClasses],
    ...['connect', 'questions', 'spring', 'streams'].map((name) => jars(`core/test/frameworks/${name}`)),
    jars('core/testing/examples/spring'),
    jars('labs/check/test/defaults/rabbitmq/spring'),
    corpus('java'),
    corpus('spring'),
    registryClient('java'),
    exercises('java'),
  ],
  [
    ['franz-go', () => goBinaries(at('core/test/foreign/go'))],
    ['kfake', () => goBinaries(at('bench/internal/peers/kfake/go'))],
    corpus('go'),
    registryClient('go'),
  ],
  [['the Python clients', () => pythonEnvironment(at('core/test/foreign/python/requirements.txt'))], corpus('python')],
  [['the Python frameworks', () => buildPrograms(at('labs/check/test/defaults'), 'workers')], exercises('python')],
  [registryClient('python'), registryClient('node'), exercises('node')],
  [WINDOWS, ARM64].map((each): Step => [`Node.js for ${each.os} on ${each.cpu}`, () => runtimeOf(each)]),
];

async function install(steps: readonly Step[]): Promise<void> {
  for (const [name, run] of steps) {
    const startMs = performance.now();
    const result = await run().catch((error: Error) => ({ missing: error.message }));
    if ('missing' in result) {
      console.error(`Cannot install ${name}: ${result.missing}`);
      process.exitCode = 1;
    } else console.log(`Installed ${name} in ${Math.round((performance.now() - startMs) / 1000)} s`);
  }
}

await Promise.all(LISTS.map(install));
