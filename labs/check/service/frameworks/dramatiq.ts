/** Dramatiq with its JSON encoder. It delays retries in `QUEUE.DQ`, and declares `QUEUE.XQ` for dead letters. */
import { RABBITMQ } from '../broker-terms.ts';
import type { Framework } from './framework.ts';

export const dramatiq: Framework = {
  id: 'dramatiq',
  name: 'Dramatiq',
  command: /(^|[\s/])(dramatiq(-gevent)?\s+[\w$"'-]|rundramatiq\b)/,
  dependency: /dramatiq\b/i,
  state: ['django_dramatiq_task*'],
  brokerSetting: /\b\w{1,20}Broker\b/g,
  transports: [
    {
      broker: RABBITMQ,
      client: 'Dramatiq',
      library: /^pika$/,
      log: /\[dramatiq\.MainProcess\]/,
      wire: /^queue .*\.DQ$/,
      defaultAddress: { port: 5672, unless: /broker|django/i },
      secondary: /\.[DX]Q$/,
      task: {
        body: '{"queue_name":"{queue}","actor_name":"{task}","args":{args},"kwargs":{kwargs},"options":{},"message_id":"{taskId}","message_timestamp":{nowMs}}',
        naming: "the actor's name, which by default is that of its function, without the module",
        rejection:
          /Received message for undefined actor|Failed to decode message using encoder|Message\.__init__\(\)|Message\(\) argument after/,
      },
      advice: [
        {
          id: 'dramatiq-confirms',
          causes: ['no-confirms', 'not-mandatory', 'early-acknowledgement'],
          fix: 'Create the RabbitmqBroker with confirm_delivery=True. Without it, send() and retries do not wait until RabbitMQ has the message.',
          fixZh: '创建 RabbitmqBroker 时设置 confirm_delivery=True。否则 send() 和重试都不会等 RabbitMQ 收到消息。',
          unless: 'confirms',
        },
        {
          id: 'dramatiq-failed-retry',
          causes: ['ignored-confirm', 'failed-fallback'],
          fix: 'This is a flaw of Dramatiq: if it cannot publish a retry, it logs the error and still acknowledges the message. To avoid that, give the actor max_retries=0, and remove retry_when, which overrides it. RabbitMQ then moves a failed message to the .XQ queue, from which you must replay it before it expires.',
          fixZh:
            '这是 Dramatiq 自身的缺陷：重试消息发不出去时，它只记录日志，仍然确认原消息。要避开它，请给 actor 设置 max_retries=0，并去掉优先级更高的 retry_when。这样 RabbitMQ 会把失败的消息转入 .XQ 队列，需要在过期前自行重放。',
        },
        {
          id: 'dramatiq-stale-tag',
          causes: ['reused-tag', 'stale-ack'],
          isFlaw: true,
          fix: 'This is a flaw of Dramatiq, which no setting removes: after a reconnect, it acknowledges running messages with their old delivery tags. Keep a record of the tasks that you send, and send those again that never finish.',
          fixZh:
            '这是 Dramatiq 自身的缺陷，无法通过配置消除：重连之后，它会用旧的 delivery tag 确认正在处理的消息。请记录已发送的任务，对一直没有完成的任务重新发送。',
        },
        {
          id: 'dramatiq-unfinished',
          causes: ['early-ack', 'unawaited-failure', 'gave-up', 'skipped', 'skipped-redelivery', 'unknown'],
          isFlaw: true,
          fix: 'To lose no message, finish the work before the actor returns, and let its errors escape. If it does, look for a reconnect in its log. Dramatiq has a flaw there, which no setting removes: it acknowledges with old delivery tags, which then name other messages.',
          fixZh:
            '要避免丢消息，请在 actor 返回前处理完业务，并且不要吞掉异常。如果已经做到，请查看日志里有没有重连。Dramatiq 在这里有一个无法通过配置消除的缺陷：它会用旧的 delivery tag 确认，而这些 tag 此时已指向别的消息。',
        },
      ],
    },
  ],
};
