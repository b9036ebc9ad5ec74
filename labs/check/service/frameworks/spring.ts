/** Spring for Apache Kafka and Spring AMQP. `../discovery/` reads Spring Boot's configuration. */
import { KAFKA, RABBITMQ } from '../broker-terms.ts';
import type { Framework } from './framework.ts';

const log = /:: Spring Boot ::|springframework\.(kafka|amqp)|\bo\.s\.[ka]\./;

export const spring: Framework = {
  id: 'spring',
  name: 'Spring',
  transports: [
    {
      broker: KAFKA,
      client: 'Spring Kafka',
      library: /Java/,
      log,
      advice: [
        {
          id: 'spring-listener',
          causes: [
            'auto-commit',
            'early-commit',
            'commit-first',
            'shutdown-commit',
            'out-of-order-commit',
            'unawaited-failure',
          ],
          fix: 'Finish the work before the @KafkaListener method returns, and let its exception escape. The default error handler skips a record after ten quick attempts, so give a DefaultErrorHandler a backoff and a dead-letter recoverer. Do not hand the work to another thread.',
          fixZh:
            '在 @KafkaListener 方法返回之前处理完业务，并让异常抛出。默认的错误处理器连续尝试十次后就会跳过消息，所以要给 DefaultErrorHandler 配置退避和死信处理。不要把业务交给其他线程。',
        },
        {
          id: 'spring-error-handler',
          causes: ['gave-up'],
          attempts: 10,
          fix: 'The default error handler skips a record after ten attempts. Define a DefaultErrorHandler bean with a DeadLetterPublishingRecoverer and new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS). Limit it to transient errors with defaultFalse() and addRetryableExceptions().',
          fixZh:
            '默认的错误处理器尝试十次后就会跳过消息。请定义一个 DefaultErrorHandler bean，传入 DeadLetterPublishingRecoverer 和 new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS)，再用 defaultFalse() 和 addRetryableExceptions() 限定只重试临时错误。',
        },
      ],
    },
    {
      broker: RABBITMQ,
      client: 'Spring AMQP',
      library: /Java/,
      log,
      wire: /\t(rabbitConnectionFactory|SpringAMQP)#/,
      advice: [
        {
          id: 'spring-amqp-ack',
          causes: ['automatic-ack'],
          fix: "Set spring.rabbitmq.listener.simple.acknowledge-mode=auto, or AcknowledgeMode.AUTO on the container, which then acknowledges after the listener returns. Spring's name for automatic acknowledgement is NONE.",
          fixZh:
            '设置 spring.rabbitmq.listener.simple.acknowledge-mode=auto，或者给容器设置 AcknowledgeMode.AUTO，容器会在监听方法返回后再确认。RabbitMQ 的自动确认在 Spring 里叫 NONE。',
        },
        {
          id: 'spring-amqp-confirms',
          causes: ['no-confirms'],
          fix: 'Set spring.rabbitmq.publisher-confirm-type=correlated, pass a CorrelationData to convertAndSend(), and wait for its getFuture(). Unless the confirm is an ack, publish again or report the failure.',
          fixZh:
            '设置 spring.rabbitmq.publisher-confirm-type=correlated，给 convertAndSend() 传入 CorrelationData，并等待它的 getFuture()。结果不是 ack 时，重新发送或向上报告失败。',
        },
        {
          id: 'spring-amqp-requeue',
          causes: ['requeue-loop'],
          fix: 'By default, the container requeues a message when the listener throws. For a message that cannot succeed, throw AmqpRejectAndDontRequeueException, and give the queue a dead-letter exchange.',
          fixZh:
            '监听方法抛出异常时，容器默认会让消息重新入队。对无法处理的消息，请抛出 AmqpRejectAndDontRequeueException，并给队列配置死信交换机。',
        },
      ],
    },
  ],
};
