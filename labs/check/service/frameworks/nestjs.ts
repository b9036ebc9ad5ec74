/** The transports of NestJS microservices. A message is sent as an event, so a handler's result gets no reply. */
import { KAFKA, RABBITMQ } from '../broker-terms.ts';
import type { Framework } from './framework.ts';

export const nestjs: Framework = {
  id: 'nestjs',
  name: 'NestJS',
  dependency: /@nestjs\/microservices/,
  transports: [
    {
      broker: KAFKA,
      client: 'NestJS',
      library: /^kafkajs$/,
      log: /\[Nest\]/,
      wire: /^nestjs-/,
      secondary: /\.reply$/,
      task: 'topic',
      advice: [
        {
          id: 'nest-handlers',
          causes: ['unawaited-failure', 'early-commit'],
          fix: 'Await the call in the handler, and let a transient error escape as a KafkaRetriableException. If several handlers share a pattern, merge them or upgrade NestJS: old versions wait only for the first.',
          fixZh:
            '在处理函数里 await 这个调用，遇到临时错误时抛出 KafkaRetriableException。如果多个处理函数共用一个 pattern，请合并它们或升级 NestJS，旧版本只等待第一个。',
        },
        {
          id: 'nest-from-beginning',
          causes: ['offset-reset', 'new-partition'],
          fix: "Set subscribe: { fromBeginning: true } in the transport's options. Otherwise a group starts at the end of each partition for which it has no offset.",
          fixZh:
            '在 transport 的 options 里设置 subscribe: { fromBeginning: true }。否则对于没有 offset 的分区，消费者组会从末尾开始消费。',
        },
      ],
    },
    {
      broker: RABBITMQ,
      client: 'NestJS RabbitMQ transport',
      library: /^amqplib$/,
      // Many NestJS applications use amqplib without the transport.
      log: /\[NestMicroservice\]/,
      task: {
        body: '{"pattern":"{task}","data":{data}}',
        naming: "the pattern in the handler's @EventPattern() or @MessagePattern()",
        rejection: /There is no matching event handler|An unsupported event was received/,
        misrouting: /does not name the handler of its routing key/,
      },
      advice: [
        {
          id: 'nest-ack',
          causes: ['automatic-ack', 'early-ack', 'never-settled', 'unawaited-failure', 'gave-up'],
          fix: "Set noAck: false and a prefetchCount in the transport's options. Await the work, and then call context.getChannelRef().ack(context.getMessage()). If the work fails, call nack() with the same message, and requeue it only after a transient error. NestJS does neither for you.",
          fixZh:
            '在 transport 的 options 里设置 noAck: false 和 prefetchCount。先 await 业务处理，再调用 context.getChannelRef().ack(context.getMessage())。处理失败时，对同一条消息调用 nack()，只有临时错误才重新入队。这两步 NestJS 都不会替你做。',
          remainder: {
            given: 'acks',
            fix: 'Call ack() only after you have awaited the work. On every path on which it fails, call nack(), and requeue only after a transient error.',
            fixZh: '先 await 业务处理，再调用 ack()。每个失败分支都要调用 nack()，只有临时错误才重新入队。',
          },
        },
        {
          id: 'nest-durable',
          causes: ['transient-queue'],
          fix: 'Set queueOptions: { durable: true } in the service and in its clients, and persistent: true in the clients. An existing queue must be deleted or get a new name first.',
          fixZh:
            '服务端和客户端都要设置 queueOptions: { durable: true }，客户端还要设置 persistent: true。已有的队列需要先删除，或者换个名字。',
        },
        {
          id: 'nest-recovery',
          causes: ['ignored-cancel', 'no-recovery'],
          fix: "NestJS consumes again only after its connection has closed, and has no setting for a cancelled consumer or a closed channel. Pass a subclass of ServerRMQ as the strategy. In its setupChannel(), exit on the channel's cancel and error events, so that the service is restarted.",
          fixZh:
            'NestJS 只在连接断开后才会重新消费，消费者被取消或信道被关闭时没有对应的配置。请继承 ServerRMQ 并作为 strategy 传入，在 setupChannel() 里监听信道的 cancel 和 error 事件并退出进程，让服务被重新拉起。',
        },
      ],
    },
  ],
};
