/** The release that results and replay tokens name. Two commits of one version can produce different histories. */
import { type Manifest, manifestOf, releaseName } from '@mqlab/core/cli/kit/release.ts';

/** The manifest of this workspace, with its commit. */
export function readManifest(): Manifest {
  return manifestOf(new URL('../../', import.meta.url));
}

let known: string | undefined;

/** Such as `0.5.0+2ad2f7c`. */
export function thisRelease(): string {
  known ??= releaseName(readManifest());
  return known;
}
