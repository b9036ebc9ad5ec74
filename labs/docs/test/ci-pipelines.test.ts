/** Checks that the recipes of the CI manual leave the user's own jobs in the pipeline that gates a merge. */
import { expect, test } from 'vitest';
import { GITHUB, GITLAB } from './ci-recipes.ts';

type Variables = Readonly<Record<string, string>>;
type Rules = readonly { readonly if?: string; readonly when?: string }[];
type Config = Readonly<Record<string, { readonly rules?: Rules }>>;

function holds(condition: string, variables: Variables): boolean {
  return condition.split(' && ').every((term) => {
    const [, name, value] = /^\$(\w+)(?: == "(\w+)")?$/.exec(term) ?? expect.unreachable(`Unknown syntax: ${term}`);
    return value === undefined ? name! in variables : variables[name!] === value;
  });
}

function allows(rules: Rules, variables: Variables): boolean {
  const first = rules.find((rule) => rule.if === undefined || holds(rule.if, variables));
  return first !== undefined && first.when !== 'never';
}

/** Unless the file has `workflow:rules`, GitLab gives a job without rules the default `only: [branches, tags]`. */
function jobsOf({ workflow, ...jobs }: Config, variables: Variables): string[] {
  if (workflow?.rules !== undefined && !allows(workflow.rules, variables)) return [];
  const byDefault = workflow?.rules !== undefined || variables.CI_PIPELINE_SOURCE !== 'merge_request_event';
  return Object.entries(jobs)
    .filter(([name, { rules }]) => !name.startsWith('.') && (rules ? allows(rules, variables) : byDefault))
    .map(([name]) => name);
}

const WITH_TESTS: Config = { tests: {}, ...GITLAB };
const MERGE_REQUEST = { CI_PIPELINE_SOURCE: 'merge_request_event', CI_OPEN_MERGE_REQUESTS: 'shop!1' };
const PUSH = { CI_PIPELINE_SOURCE: 'push', CI_COMMIT_BRANCH: 'topic' };
const IN_REVIEW = { ...PUSH, CI_OPEN_MERGE_REQUESTS: 'shop!1' };

test.each([
  ['a merge request', MERGE_REQUEST, ['tests', 'mqlab-merge']],
  ['a push', PUSH, ['tests', 'mqlab-quick']],
  ['a push that also starts a merge request pipeline', IN_REVIEW, []],
  [
    'a push to a protected branch in review',
    { ...IN_REVIEW, CI_COMMIT_REF_PROTECTED: 'true' },
    ['tests', 'mqlab-quick'],
  ],
  ['a tag', { CI_PIPELINE_SOURCE: 'push', CI_COMMIT_TAG: 'v1' }, ['tests', 'mqlab-quick']],
  ['a schedule', { ...IN_REVIEW, CI_PIPELINE_SOURCE: 'schedule' }, ['tests', 'mqlab-soak']],
  ['a trigger', { ...IN_REVIEW, CI_PIPELINE_SOURCE: 'trigger' }, ['tests']],
  ['a manual run', { ...IN_REVIEW, CI_PIPELINE_SOURCE: 'web' }, ['tests']],
])("on GitLab, the pipeline of %s has the expected jobs, with the user's tests", (_, variables, jobs) => {
  expect(jobsOf(WITH_TESTS, variables)).toEqual(jobs);
});

test("without workflow:rules, the user's tests would not gate a merge on GitLab", () => {
  const { workflow: _, ...jobs } = WITH_TESTS;
  expect(jobsOf(jobs, MERGE_REQUEST)).toEqual(['mqlab-merge']);
});

test("the GitLab recipe sets no default or variable for the user's jobs", () => {
  expect(Object.keys(GITLAB).filter((key) => !/^\.?mqlab/.test(key))).toEqual(['workflow']);
  expect(Object.keys(GITLAB.workflow)).toEqual(['rules']);
});

test('the GitHub workflow cannot cancel other workflows, and a push cannot satisfy the checks of a pull request', () => {
  expect(JSON.stringify(GITHUB)).not.toContain('concurrency');
  expect(Object.keys(GITHUB.jobs)).toEqual(['check']);
  expect(GITHUB.jobs.check.name).toMatch(/^mqlab-.*github\.event_name.*matrix\.shard/);
  expect(GITHUB.permissions).toEqual({ contents: 'read' });
});
