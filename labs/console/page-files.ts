/** The static files of the console. The installed package has a prebuilt script. A checkout bundles it at startup. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const TOP = fileURLToPath(new URL('../../', import.meta.url));
/** The path in the installed package. */
export const SHIPPED_SCRIPT = 'labs/console/page.js';
const STYLES = ['reports/page/page.css', 'reports/cluster-view/cluster-view.css', 'labs/console/page/console.css'];

export interface PageFile {
  readonly type: string;
  readonly body: string;
}

const HTML = `<!doctype html>
<html lang="en" class="js">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="data:,">
<link rel="stylesheet" href="/console.css">
<title>mqlab console</title>
<script src="/console.js" defer></script>
</head>
<body><noscript>The console requires JavaScript. Its metrics are at /metrics.</noscript></body>
</html>
`;

/** Returns the files by URL path. */
export async function pageFiles(): Promise<ReadonlyMap<string, PageFile>> {
  const styles = STYLES.map((path) => readFileSync(join(TOP, path), 'utf8')).join('\n');
  return new Map([
    ['/', { type: 'text/html; charset=utf-8', body: HTML }],
    ['/console.css', { type: 'text/css; charset=utf-8', body: styles }],
    ['/console.js', { type: 'text/javascript; charset=utf-8', body: await script() }],
  ]);
}

async function script(): Promise<string> {
  const shipped = join(TOP, SHIPPED_SCRIPT);
  if (existsSync(shipped)) return readFileSync(shipped, 'utf8');
  // The specifier is computed, so that rolldown is not bundled into the package.
  const maker = pathToFileURL(join(TOP, 'labs/console/bundle-page.ts')).href;
  const { bundlePage } = (await import(maker)) as typeof import('./bundle-page.ts');
  return bundlePage();
}
