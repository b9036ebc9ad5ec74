// Builds the programs that the corpus and the client-defaults table check. Both keep one directory per language.
import { join } from 'node:path';
import type { Missing } from '@mqlab/bench/common/toolchains/build.ts';
import { goBinaries } from '@mqlab/bench/common/toolchains/go.ts';
import { javaApplication } from '@mqlab/bench/common/toolchains/java.ts';
import { QUICK_JVM } from '@mqlab/bench/common/toolchains/jvm.ts';
import { pythonEnvironment } from '@mqlab/bench/common/toolchains/python.ts';

/** `workers` are Python programs that the command of their framework starts, such as `celery -A billing worker`. */
export type Language = 'python' | 'workers' | 'node' | 'go' | 'java' | 'spring';

/** Returns the command line of a program, given its file name, Go command or main class. */
export type Launcher = (program: string) => string[];

const JVM_FLAGS = ['-Xmx256m', ...QUICK_JVM];

/**
 * Builds the programs in the `language` subdirectory of `root`.
 * @param jvmSources More source directories for the Java and Spring programs.
 */
export async function buildPrograms(
  root: string,
  language: Language,
  jvmSources: readonly string[] = [],
): Promise<Launcher | Missing> {
  const directory = join(root, language);
  switch (language) {
    case 'node':
      return (program) => [process.execPath, join(directory, program)];
    case 'python': {
      const built = await pythonEnvironment(join(directory, 'requirements.txt'));
      return 'missing' in built ? built : (program) => [built.python, join(directory, program)];
    }
    case 'workers': {
      const built = await pythonEnvironment(join(directory, 'requirements.txt'));
      if ('missing' in built) return built;
      return (program) => ['env', `PYTHONPATH=${directory}`, built.python, '-B', '-m', program];
    }
    case 'go': {
      const built = await goBinaries(directory);
      return 'missing' in built ? built : (program) => [join(built.directory, program)];
    }
    case 'java':
    case 'spring': {
      const built = await javaApplication(directory, jvmSources);
      return 'missing' in built ? built : (program) => ['java', ...JVM_FLAGS, '-cp', built.classpath, program];
    }
  }
}
