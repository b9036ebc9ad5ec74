/** The config file and the shell commands of the CI manual. */
import { parse as parseYaml } from 'yaml';
import { parse, read } from './markdown.ts';

const [config, github, gitlab] = parse(read('labs/docs/check-ci.md'))
  .blocks.filter(({ info }) => info === 'yaml')
  .map(({ content }) => content) as [string, string, string];

export const CONFIG = config;
export const GITHUB = parseYaml(github);
export const GITLAB = parseYaml(gitlab);

export function githubScript(event: string): string[] {
  const steps: { if?: string; run?: string }[] = GITHUB.jobs.check.steps;
  return steps
    .filter((step) => [undefined, 'always()', `github.event_name == '${event}'`].includes(step.if))
    .flatMap(({ run }) => run ?? []);
}

export function gitlabScript(name: string): string[] {
  return [...GITLAB[GITLAB[name].extends].before_script, ...GITLAB[name].script];
}
