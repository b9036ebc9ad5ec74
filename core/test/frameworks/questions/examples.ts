// Compiles and runs the Java examples of the study guide (`labs/study/questions/*/*.java`). An example is one Java
// package.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { QUESTIONS_DIRECTORY } from '@mqlab/reports/content.ts';
import { type JavaApplication, type JavaProcess, javaApplication, runJava } from '../java-application.ts';

/** These have other class paths. `labs/check/test/defaults/rabbitmq/` and `labs/catalog/blocking-queue/` run them. */
const RUN_ELSEWHERE = /-(?:rabbitmq|blocking-queue)$/;
const sources = readdirSync(QUESTIONS_DIRECTORY, { withFileTypes: true, recursive: true }).filter(
  ({ name, parentPath }) => name.endsWith('.java') && !RUN_ELSEWHERE.test(parentPath),
);

/** The packages below `questions`, sorted. */
export const examples: readonly string[] = [
  ...new Set(
    sources.map(
      ({ parentPath, name }) => /^package questions\.(.+);/m.exec(readFileSync(join(parentPath, name), 'utf8'))![1]!,
    ),
  ),
].sort();

export function compileExamples(): Promise<JavaApplication> {
  return javaApplication(import.meta.dirname, [...new Set(sources.map(({ parentPath }) => parentPath))]);
}

/** The process prints `holds` or `fails` for each example, and then `done`. */
export function runExamples(
  application: JavaApplication,
  names: readonly string[],
  properties: Readonly<Record<string, string>>,
): JavaProcess {
  return runJava(application, 'questions.QuestionsApplication', [
    names.join(','),
    `--spring.config.location=file:${join(import.meta.dirname, 'application.properties')}`,
    ...Object.entries(properties).map(([name, value]) => `--${name}=${value}`),
  ]);
}

export function resultsOf({ lines }: JavaProcess): string[] {
  return lines.filter((line) => /^(holds|fails)\t/.test(line)).sort();
}
