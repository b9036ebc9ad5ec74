// The options of a JVM that lives for seconds: a tool, a compiler, or a client or server in a test. They favor startup
// time over peak speed, so they are not for a JVM whose performance is measured.
import { readFileSync } from 'node:fs';
import { attempt } from '@mqlab/core/support/errors.ts';

/** Without them, the JVM prints a warning or rejects the option. */
function hasHugePages(): boolean {
  return (
    attempt(() => /\[(always|madvise)\]/.test(readFileSync('/sys/kernel/mm/transparent_hugepage/enabled', 'utf8'))) ??
    false
  );
}

/** For the `JAVA_TOOL_OPTIONS` of a JVM whose command line selects a garbage collector. Selecting two is an error. */
export const QUICK_JVM_ANY_GC: readonly string[] = [
  '-XX:TieredStopAtLevel=1',
  '-XX:-UsePerfData',
  // Unlike -Xverify:none, this prints no warning.
  '-XX:+UnlockDiagnosticVMOptions',
  '-XX:-BytecodeVerificationRemote',
  // Loading classes causes a full garbage collection when they reach this size.
  '-XX:MetaspaceSize=128m',
  ...(hasHugePages() ? ['-XX:+UseTransparentHugePages'] : []),
];

export const QUICK_JVM: readonly string[] = [...QUICK_JVM_ANY_GC, '-XX:+UseSerialGC'];

/** The same options as arguments of `javac`. */
export const QUICK_JAVAC: readonly string[] = QUICK_JVM.map((option) => `-J${option}`);
