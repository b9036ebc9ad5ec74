// `npm test`, `test:slow`, `test:interop` and `test:long`. The first argument has the levels, and Vitest gets the rest.
import { parseCLI } from 'vitest/node';
import { type Level, projectsOf } from './levels.ts';
import { runVitest } from './vitest.ts';

const [names = 'quick', ...args] = process.argv.slice(2);
const levels = names.split(',') as Level[];
const { filter, options } = parseCLI(['vitest', ...args]);
// `npm test -- PATH` runs every test there that needs only Node.js.
if (filter.length > 0 && levels.includes('quick')) levels.push('slow');
if (!('help' in options)) await runVitest(filter, { project: projectsOf(levels), ...options });
