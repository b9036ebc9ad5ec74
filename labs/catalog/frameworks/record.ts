/** Records the test results of each framework's application. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LabRecorder } from '@mqlab/bench/common/measure/recording.ts';
import { packageFolder } from '@mqlab/bench/common/programs/package-folder.ts';
import { pomVersion } from '@mqlab/bench/internal/peers/maven.ts';
import { FRAMEWORKS, type Framework, runApplications, type Shown } from './applications.ts';

function versionOf(framework: Framework): string {
  if (framework === 'nestjs') {
    const manifest = readFileSync(join(packageFolder('@nestjs/microservices'), 'package.json'), 'utf8');
    return (JSON.parse(manifest) as { readonly version: string }).version;
  }
  const pom = new URL(`../../../core/test/frameworks/${framework}/pom.xml`, import.meta.url);
  return pomVersion(pom, framework === 'spring' ? 'spring-boot' : 'kafka');
}

export const recorder: LabRecorder<readonly Shown[]> = {
  systems: Object.keys(FRAMEWORKS),
  async measure(name) {
    const framework = name as Framework;
    const result = await runApplications([framework]);
    if (result.length === 0) return { unavailable: 'its tests were skipped (see core/test/frameworks/README.md)' };
    return { versions: { [name]: versionOf(framework) }, result };
  },
};
