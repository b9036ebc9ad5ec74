/** What programs take from the labs by the name of the package. Everything else is imported by its file. */

export { InputError, type InputOptions } from '@mqlab/bench/common/records-file/input.ts';
export { type LabProgress, type LabRun, type RunLabOptions, SEED_DEFAULT } from './kit/engine/lab-runner.ts';
export { ReplayTokenError } from './kit/engine/replay-token.ts';
export { runLab, runLabs } from './kit/engine/run-lab.ts';
export { type ReplayedRun, type ReplayOptions, runReplay } from './kit/engine/run-replay.ts';
export type { Lab, Profile, Scenario } from './kit/lab.ts';
export { labNames, loadLab, UnknownLabError } from './kit/registry.ts';
export { EXIT_USAGE, exitCodeOf, type VerdictLine, verdictLine } from './kit/verdict.ts';
