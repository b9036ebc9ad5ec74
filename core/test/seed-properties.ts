// Vitest runs this before each test file. Property tests use one seed, so that a commit always gets the same result.
// MQLAB_SEED selects other inputs.
import { configureGlobal } from 'fast-check';
import { beforeEach } from 'vitest';

const seed = Number(process.env.MQLAB_SEED ?? 1);
configureGlobal({ seed });

beforeEach(({ onTestFailed }) =>
  onTestFailed(({ task }) => {
    const command = task.file.name.endsWith('.interop.test.ts') ? 'npm run test:interop' : 'npm test';
    const replay = `\nReplay: MQLAB_SEED=${seed} ${command} -- ${task.file.name}`;
    // The hook is registered once per generated input.
    for (const error of task.result?.errors ?? [])
      if (error.message.includes('Property failed after') && !error.message.includes(replay)) error.message += replay;
  }),
);
