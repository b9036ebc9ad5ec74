// The default worker of each framework, and the fixes that mqlab prints for it. `npm run corpus -- framework` selects them.

import type { Cause } from '../../../service/judge/causes.ts';
import { flagsOf, WORKERS, type Worker } from '../../defaults/frameworks/workers.ts';
import type { ViolationKind } from '../../harness/run-check.ts';
import type { Service } from './row.ts';

type Step = readonly [advice: string, kind: ViolationKind, fault: string, cause: Cause, flags?: readonly string[]];

/** One for each envelope. */
const IN_CI = ['celery-acks-late', 'celery-acks-late-fixed', 'dramatiq-unknown-task', 'nest-ack-fixed'];

function rowOf(name: string, worker: Worker, expected: Service['expected'], details: Partial<Service>): Service {
  return {
    name: `framework-${name}`,
    language: worker.language,
    command: worker.command.split(' '),
    expected,
    isFromDefaults: true,
    isInCi: IN_CI.includes(name),
    store: 'postgres',
    // A framework's retries can outlast the short --late-timeout.
    quickTimeouts: ['--outage', '3'],
    ...(worker.broker === 'RabbitMQ' && { rabbitmq: details.quick === 'broker-restart' ? 'own' : 'shared' }),
    ...details,
    flags: [...(details.store === undefined ? flagsOf(worker) : ['--task', worker.task!]), ...(details.flags ?? [])],
  };
}

/** The buggy worker of each step has followed the earlier advice. The fixed one has followed all of it. */
function stepsOf(
  worker: Worker,
  steps: readonly Step[],
  fixed: Partial<Service> = {},
  both: Partial<Service> = {},
): Service[] {
  return steps.flatMap(([advice, kind, quick, cause, flags = []], at) => {
    const earlier = `FIXES=${steps.slice(0, at).map(([id]) => id)}`;
    const shared = { advice, quick, cause, ...both };
    return [
      rowOf(advice, worker, kind, { ...shared, faults: quick, flags: [...flags, '--env', earlier] }),
      rowOf(`${advice}-fixed`, worker, 'pass', {
        ...shared,
        ...fixed,
        effects: ['orders'],
        flags: [...flags, '--env', 'SAFE=1'],
      }),
    ];
  });
}

const CELERY_WITH_RESULTS = {
  ...WORKERS.celery,
  command: 'celery -A with_celery_results worker --concurrency 1',
  task: 'with_celery_results.charge',
};
const STUCK_SOON = ['--stuck-timeout', '8'];

export const FRAMEWORKS: readonly Service[] = [
  ...stepsOf(WORKERS.celery, [
    ['celery-acks-late', 'lost', 'hold-then-kill', 'early-ack'],
    ['celery-retry', 'lost', 'dependency-error', 'unawaited-failure'],
    ['celery-confirms', 'lost', 'lasting-error', 'no-confirms'],
    ['celery-requeue', 'lost', 'lasting-error', 'rejected'],
  ]),
  ...stepsOf(
    CELERY_WITH_RESULTS,
    [['celery-track-started', 'lost', 'server-error', 'failed-bookkeeping']],
    {
      faults: 'server-error',
    },
    { store: 'redis-url' },
  ),
  ...stepsOf(
    WORKERS.dramatiq,
    [
      ['dramatiq-confirms', 'lost', 'lasting-error', 'no-confirms'],
      ['dramatiq-failed-retry', 'lost', 'lasting-error', 'failed-fallback'],
    ],
    { faults: 'lasting-error' },
  ),
  ...stepsOf(WORKERS.faststreamRabbitmq, [
    ['faststream-nack', 'lost', 'dependency-error', 'rejected'],
    ['faststream-reject', 'stuck', 'poison', 'requeue-loop', STUCK_SOON],
  ]),
  ...stepsOf(WORKERS.faststreamKafka, [
    ['faststream-group', 'lost', 'kill-before', 'resumed-late'],
    ['faststream-commit', 'lost', 'dependency-error', 'unawaited-failure'],
    ['faststream-skip', 'stuck', 'poison', 'poison', STUCK_SOON],
  ]),
  ...stepsOf(WORKERS.nestRabbitmq, [
    ['nest-ack', 'lost', 'hold-then-kill', 'automatic-ack'],
    ['nest-recovery', 'stuck', 'cancel', 'ignored-cancel', STUCK_SOON],
    ['nest-durable', 'lost', 'broker-restart', 'transient-queue'],
  ]),
  ...stepsOf(WORKERS.nestKafka, [['nest-from-beginning', 'lost', 'add-partition', 'new-partition']]),
  ...[WORKERS.celery, WORKERS.dramatiq, WORKERS.nestRabbitmq].flatMap(({ task, ...worker }) => [
    rowOf(`${worker.name.toLowerCase()}-unknown-task`, { ...worker, task: 'refund' }, 'error', {
      output: /--task refund: .* has no handler with that name/,
    }),
    rowOf(`${worker.name.toLowerCase()}-no-task`, worker, 'error', {
      flags: ['--message', '["{id}"]'],
      output: /worker needs --task NAME/,
    }),
  ]),
];
