import { expect, test } from 'vitest';
import type { ServiceCheck } from '../options.ts';
import { directoryWith } from '../test/checks.ts';
import { settingsOfJobs } from './jobs.ts';
import { settingsOf } from './settings.ts';

const jobsOf = (options: ServiceCheck) => settingsOfJobs({ command: 'true', topic: 'orders', ...options }, settingsOf);

test('each job has its number in its addresses, commands, variables and config files, but not in its messages', async (context) => {
  const cwd = directoryWith(context, { 'app.ini': 'state = /var/{job}' });
  const [, second] = jobsOf({
    ...{ jobs: 2, cwd, template: 'app.ini', command: ['app', '{dir}/app.ini', '--id={job}'] },
    ...{ env: { A: 'a-{job}', B: `\${job}` }, message: '{"id":"{id}","job":"{job}"}' },
    dependencies: { DB: 'postgres://localhost/shop_{job}', CACHE: 'localhost:700{job}' },
    effects: (job) => [job],
    seed: (job) => job,
    reset: 'rm effects-{job}',
  });
  expect(second).toMatchObject({
    services: [
      {
        command: ['app', '{dir}/app.ini', '--id=2'],
        env: { A: 'a-2', B: `\${job}` },
        templates: { 'app.ini': 'state = /var/2' },
      },
    ],
    dependencies: [{ database: 'shop_2' }, { address: { port: 7002 } }],
    reset: 'rm effects-2',
    message: '{"id":"{id}","job":"{job}"}',
  });
  expect(await (second!.effects as () => unknown)()).toEqual([2]);
  expect(await (second!.seed as () => unknown)()).toBe(2);
});

test('without jobs, {job} is 1 if an address has it, and otherwise the service’s own text', () => {
  const env = { FORMAT: '{job}' };
  expect(jobsOf({ env })[0]!.services[0]!.env).toEqual(env);
  expect(jobsOf({ env, sqlite: 'shop-{job}.db' })).toMatchObject([{ sqlite: ['shop-1.db'], env: { FORMAT: '1' } }]);
  expect(jobsOf({ jobs: 4, replay: 'token', sqlite: 'shop.db' })).toHaveLength(1);
});

test.for<[ServiceCheck, RegExp]>([
  [{ dependencies: { DB: 'postgres://localhost/shop' } }, /same DB.*\{job\}/],
  [{ dependencies: { DB: 'postgres://app{job}@localhost/shop?application_name={job}' } }, /same DB/],
  [{ dependencies: { DB: 'postgres://localhost/shop_{job}', CACHE: 'localhost:6379' } }, /same CACHE/],
  [{ sqlite: ['a-{job}.db', 'b.db'] }, /the database b\.db/],
  [{ effects: 'cat effects-{job}' }, /where --effects looks/],
  [{ reset: 'rm state', effectsTopic: 'invoices' }, /where --reset looks/],
  [{ port: 9092 }, /--port/],
  [{ dependencies: { DB: 'mysql://localhost:3307/shop{job}' }, dependencyPorts: { DB: 3306 } }, /--dependency-port/],
  [{ jobs: 17 }, /from 1 to 16/],
  [{ jobs: 0 }, /from 1 to 16/],
])('rejects two jobs with %j', ([options, error]) => {
  expect(() => jobsOf({ jobs: 2, ...options })).toThrow(error);
});

test('jobs may share an HTTP dependency', () => {
  expect(jobsOf({ jobs: 3, dependencies: { API: 'http://localhost:8080' } })).toHaveLength(3);
});
