// Grades shipped programs with the installed package's grader, on any supported Node.js. It responds to each IPC message
// with the grades. Unlike `mqlab course check`, it runs one plan at a time and shrinks no failure, which takes less CPU
// time.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

async function grade({ dist, top, language, program, stages, search }) {
  const load = (name) => import(pathToFileURL(join(dist, 'labs/study/course', `${name}.js`)));
  const [{ Grader }, { sourcesOf }, { buildProgram }] = await Promise.all(
    ['grade/grader', 'sources', 'toolchains'].map(load),
  );
  const [directory, scratch] = [join(top, 'queue'), join(top, 'scratch')];
  for (const each of [directory, scratch]) mkdirSync(each);
  for (const [name, text] of sourcesOf(program, language)) writeFileSync(join(directory, name), text);
  const build = await buildProgram(language, directory, scratch, 'en');
  const grader = new Grader({ directory, timeoutMs: 60_000, ...build }, true);
  const grades = [];
  try {
    for (const stage of stages) {
      const scripts = [];
      const { failure, crashes } = await grader.grade(stage, search, (_, { script }) => scripts.push(script));
      grades.push({ failure: failure && { kind: failure.kind, plan: failure.plan }, crashes, scripts });
    }
  } finally {
    await grader.close();
  }
  return grades;
}

// An error ends the process, and the test reports its stderr.
process.on('message', async (job) => process.send(await grade(job)));
