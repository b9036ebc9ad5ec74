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
  stateRequest: /celery[-_]task(set)?-?meta|django_celery_results_/,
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
          fix: 'By default, Celery acknowledges a task before it runs, and also when its process dies. Set both task_acks_late=True and task_reject_on_worker_lost=True in app.conf, and finish the work before the task returns.',
          fixZh:
            'Celery 默认在执行任务之前就确认消息，执行任务的进程异常退出时也会确认。请在 app.conf 里同时设置 task_acks_late=True 和 task_reject_on_worker_lost=True，并在任务返回前处理完业务。',
          remainder: {
            given: 'late-acks',
            fix: 'The worker already acknowledges late. Look for a path on which the task returns or raises before its work is done. If its log has a WorkerLostError, set task_reject_on_worker_lost=True in app.conf.',
            fixZh:
              'worker 已经是执行完再确认了。请检查任务是否会在业务完成前就返回或抛出异常。如果日志里有 WorkerLostError，请在 app.conf 里设置 task_reject_on_worker_lost=True。',
          },
        },
        {
          id: 'celery-retry',
          causes: ['unawaited-failure', 'gave-up', 'missing-destination'],
          fix: 'Celery acknowledges a task that raises. Let the errors of its clients escape, and list them in autoretry_for on the task decorator, with retry_backoff=True and max_retries=None. Leave out those that no retry can fix, such as invalid data or a rejected recipient.',
          fixZh:
            'Celery 会确认抛出异常的任务。不要吞掉各个客户端的异常，把它们列入任务装饰器的 autoretry_for，并在装饰器上设置 retry_backoff=True 和 max_retries=None。数据不合法、收件人被拒这类重试也没用的异常不要列入。',
          remainder: {
            given: 'retries',
            fix: 'The task retries, but Celery acknowledges it after its last attempt. Retry only transient errors such as this one, with autoretry_for or self.retry(), and set max_retries=None on the task decorator. Remove max_retries from self.retry() and retry_kwargs: there, None means the limit of the task, 3 by default.',
            fixZh:
              '任务虽然会重试，但最后一次失败后 Celery 仍会确认它。请用 autoretry_for 或 self.retry() 只重试这类临时错误，并在任务装饰器上设置 max_retries=None。同时去掉 self.retry() 和 retry_kwargs 里的 max_retries：在那里 None 表示沿用任务的上限，默认是 3 次。',
          },
        },
        {
          id: 'celery-track-started',
          causes: ['failed-bookkeeping'],
          fix: "Set task_track_started=False in app.conf, and remove track_started from the task. Celery stores the state STARTED before it calls the task, so the task's own error handling does not cover that write.",
          fixZh:
            '在 app.conf 里设置 task_track_started=False，并去掉任务上的 track_started。Celery 在调用任务之前写入 STARTED 状态，任务自己的异常处理管不到这次写入。',
        },
        {
          id: 'celery-confirms',
          causes: ['no-confirms', 'failed-fallback', 'early-acknowledgement'],
          fix: "Set broker_transport_options={'confirm_publish': True} in app.conf. Without it, delay() and retry() return before RabbitMQ has the task.",
          fixZh:
            "在 app.conf 里设置 broker_transport_options={'confirm_publish': True}。否则 delay() 和 retry() 不等 RabbitMQ 收到任务就会返回。",
          unless: 'confirms',
        },
        {
          id: 'celery-closed-channel',
          causes: ['stale-ack'],
          isFlaw: true,
          fix: 'Celery shuts down when RabbitMQ closes its channel, and can hang while it does. Run it under a supervisor that also restarts a worker which has stopped consuming.',
          fixZh:
            'RabbitMQ 关闭信道后 Celery 会停机，停机过程可能卡住。请用进程管理器托管 worker，并在它停止消费时重启它。',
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
