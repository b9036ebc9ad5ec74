/** The fixes of `advice.ts` in Chinese, by id. */
export const ADVICE_ZH: Readonly<Record<string, string>> = {
  'amqplib-ack': '去掉 consume() 的 noAck: true，处理完消息后再调用 channel.ack(message)。',
  'amqplib-confirms':
    '使用 createConfirmChannel()，并等待 publish() 或 sendToQueue() 的回调。回调收到错误时，重新发送或向上报告失败。返回值只表示写缓冲区是否已满。',
  'amqplib-persistent': '给 publish() 或 sendToQueue() 传入 persistent: true。',
  'amqplib-cancel':
    'RabbitMQ 取消消费者时，consume() 的回调会收到 null。此时应重新声明队列并消费，或者直接退出，让服务被重新拉起。',
  'amqplib-recovery': "监听连接和每个信道的 'close' 事件。重新建立并初始化，或者直接退出，让服务被重新拉起。",
  'amqplib-requeue':
    'nack() 和 reject() 默认会让消息重新入队。对无法处理的消息，请调用 channel.nack(message, false, false)，并给队列设置 deadLetterExchange。',
  'pika-ack': '去掉 auto_ack=True，处理完消息后再调用 channel.basic_ack(method.delivery_tag)。',
  'pika-confirms':
    '发送前调用 channel.confirm_delivery()。这样在 BlockingConnection 上，basic_publish() 会等待确认，收到 basic.nack 时抛出 NackError。此时应重新发送或向上报告失败。',
  'pika-recovery':
    'pika 不会自动重连。遇到 AMQPConnectionError、AMQPChannelError 或 channel.is_closed 时，要重新建立连接和信道，或者直接退出，让服务被重新拉起。',
  'amqp091-ack': '给 Consume() 的 autoAck 传 false，处理完消息后再调用 delivery.Ack(false)。',
  'amqp091-confirms':
    '调用 channel.Confirm(false)，用 PublishWithDeferredConfirm() 发送，并对返回值调用 Wait()。结果为 false 时，重新发送或向上报告失败。',
  'amqp091-recovery':
    '连接或信道关闭时，遍历消息的循环会结束，发送方则通过 NotifyClose() 得知。此时应重连，或者直接退出，让服务被重新拉起。',
  'amqp091-cancel':
    'RabbitMQ 取消消费者时，遍历消息的循环会结束，而 NotifyClose() 不会有任何通知。循环结束后要再次调用 Consume()，或者直接退出，让服务被重新拉起。',
};
