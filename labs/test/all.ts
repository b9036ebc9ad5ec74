// `npm run test:all`: every test and every campaign, with a new seed. It takes hours, and is meant for a release.
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';

const seed = process.env.MQLAB_SEED ?? String(randomInt(2, 1_000_000));
const seeds = { MQLAB_SEED: seed, MQLAB_QUORUM_SEED: seed, MQLAB_RAFT_SEED: seed };
const STEPS: readonly (readonly [script: string, env?: Record<string, string>])[] = [
  ['test:install'],
  ['types'],
  ['lint'],
  ['test'],
  ['test:long'],
  ['test:platforms'],
  ['test:interop -- core/test/foreign', { MQLAB_FOREIGN_PROXY: '1' }],
  [`generated-services -- --seed ${seed}`],
  [`generated-services -- --bugs --seed ${seed}`],
  [`generated-verdicts -- --seed ${seed}`],
  ['exercises'],
  ['corpus -- --quick --parallel 3'],
  ['corpus -- --parallel 3'],
];

// A failure does not end the run, so that one night shows all of them.
const failed = STEPS.flatMap(([script, own]) => {
  const variables = { ...seeds, MQLAB_NO_SKIPS: '1', ...own };
  const command = `npm run ${script}`;
  console.log(`== ${command}, with the seed ${seed}`);
  const { status, signal } = spawnSync(command, {
    shell: true,
    stdio: 'inherit',
    env: { ...process.env, ...variables },
  });
  if (signal === 'SIGINT' || status === 130) process.exit(130);
  return status === 0 ? [] : [...Object.entries(variables).map((pair) => pair.join('=')), command].join(' ');
});
console.log(failed.length === 0 ? `All passed with the seed ${seed}.` : `Failed. To replay:\n${failed.join('\n')}`);
process.exitCode = failed.length === 0 ? 0 : 1;
