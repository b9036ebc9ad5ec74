/** Celery 5, with version 2 of its message protocol and the JSON serializer. */
import { RABBITMQ } from '../broker-terms.ts';
import type { Framework } from './framework.ts';

export const celery: Framework = {
  id: 'celery',
  name: 'Celery',
  command: /(^|[\s/])celery\s(.*\s)?worker(\s|$)/,
  dependency: /\bcelery\b/i,
  // Keys that end in a UUID are grouped as `celery-*`. Each result is also published under its key.
  state: ['celery-\\*', 'channel celery-*', 'celery-task*-meta-*', 'celery_task*meta*', 'django_celery_results_*'],
  brokerSetting: /(broker(_url)?|\s-b)\b\W{1,4}[^,\s]{1,40}/gi,
  transports: [
    {
      broker: RABBITMQ,
      client: 'Celery',
      library: /py-amqp/,
      wire: /^queue .*\.pidbox$/,
      // They take precedence over the application's settings.
      variables: ['CELERY_BROKER_URL', 'CELERY_BROKER_READ_URL', 'CELERY_BROKER_WRITE_URL'],
      control: /^celeryev(\.|$)|\.pidbox$/,
      secondary: /@.*\.dq2$/,
      task: {
        body: '[{args},{kwargs},{"callbacks":null,"errbacks":null,"chain":null,"chord":null}]',
        headers: {
          lang: 'py',
          task: '{task}',
          id: '{taskId}',
          root_id: '{taskId}',
          correlationId: '{taskId}',
          contentEncoding: 'utf-8',
        },
        ownHeaders:
          /^(shadow|eta|expires|group(_index)?|retries|timelimit|parent_id|(kw)?argsrepr|origin|ignore_result|replaced_task_nesting|stamp(s|ed_headers))$/,
        naming: "the task's full name, as the worker lists it under [tasks] with --loglevel info",
        rejection: /Received unregistered task of type|Received and deleted unknown message/,
      },
      advice: [
        {
          id: 'celery-acks-late',
          causes: ['early-ack', 'skipped', 'skipped-redelivery'],
          fix: 'By default, Celery acknowledges a task before it runs, and also when its process dies. Set both task_acks_late=True and task_reject_on_worker_lost=True, and finish the work before the task returns. A task can then run twice, so make it idempotent.',
          fixZh:
            'Celery 默认在执行任务之前就确认消息，执行任务的进程异常退出时也会确认。请同时设置 task_acks_late=True 和 task_reject_on_worker_lost=True，并在任务返回前处理完业务。这样任务可能重复执行，所以要保证幂等。',
        },
        {
          id: 'celery-retry',
          causes: ['unawaited-failure', 'gave-up'],
          fix: 'Celery acknowledges a task that raises, even with task_acks_late=True. Let the error escape, and give the task autoretry_for=(Exception,), max_retries=None and retry_backoff=True. List the errors that no retry can fix in dont_autoretry_for.',
          fixZh:
            '即使设置了 task_acks_late=True，Celery 也会确认抛出异常的任务。请不要吞掉异常，并给任务加上 autoretry_for=(Exception,)、max_retries=None 和 retry_backoff=True。重试也无济于事的异常，列在 dont_autoretry_for 里。',
        },
        {
          id: 'celery-confirms',
          causes: ['no-confirms', 'failed-fallback', 'early-acknowledgement'],
          fix: "Set broker_transport_options={'confirm_publish': True}. Without it, delay() and retry() return before RabbitMQ has the task.",
          fixZh:
            "设置 broker_transport_options={'confirm_publish': True}。否则 delay() 和 retry() 不等 RabbitMQ 收到任务就会返回。",
        },
        {
          id: 'celery-requeue',
          causes: ['rejected'],
          fix: 'If Celery cannot publish a retry, it rejects the task without requeue, and no setting changes that. Give the task a base class whose retry() catches celery.exceptions.Reject, and raises Reject(error.reason, requeue=True). Or give the queue a dead-letter exchange by a policy, and add --dead-letter-queue NAME.',
          fixZh:
            '重试消息发不出去时，Celery 会拒绝原任务且不重新入队，这一点无法通过配置改变。请给任务指定一个基类，在它的 retry() 里捕获 celery.exceptions.Reject，改为抛出 Reject(error.reason, requeue=True)。也可以用 policy 给队列配置死信交换机，并加上 --dead-letter-queue NAME。',
        },
      ],
    },
  ],
};
