/** The words that take the place of Kafka's in an exercise on RabbitMQ. The English table determines the type. */
import { howToInstall } from '@mqlab/bench/common/programs/install-advice.ts';
import type { Obstacle, Symptom } from '../../check/service/symptom.ts';
import type { Lang } from './text.ts';

const CONTAINER = '  docker run --rm -p 127.0.0.1:5672:5672 rabbitmq:4';
const URL_FLAG = '--broker amqp://guest:guest@127.0.0.1:5672';

const en = {
  /** @param check The command that grades the exercise. */
  noServer: (check: string) =>
    `This exercise needs RabbitMQ, and rabbitmq-server was not found. Install it:\n  ${howToInstall('rabbitmq')}\nOr start a test server, and give its URL:\n${CONTAINER}\n  ${check} ${URL_FLAG}`,
  hasServer:
    'This exercise needs RabbitMQ. Each check starts the installed rabbitmq-server in a temporary directory, unless you add --broker URL.',
  onlyRabbitmq: (name: string) => `--broker is only for the exercises on RabbitMQ. ${name} runs on mqlab's own broker.`,
  notUrl: '--broker: expected rabbitmq or amqp://USER:PASSWORD@HOST:PORT/VHOST',
  unusable: 'The check cannot use RabbitMQ, so your service was not graded.',
  passedInPart: (faults: number) =>
    `The service met the requirements under ${faults} faults, but one requirement was not tested.`,
  noRestart:
    'A restart of RabbitMQ, because mqlab does not restart your server. Only a persistent message in a durable queue is sure to survive one. To test that, install rabbitmq-server and check without --broker.',
  noCommit: 'The service never acknowledges a message itself, so RabbitMQ cannot know when an order is done.',
  deadLetters: (actual: number, expected: number) =>
    `The dead-letter queue has ${actual} of ${expected} messages that are not JSON. It must have each, with its body unchanged.`,
  queue: (name: string) => `the queue ${name}`,
  obstacles: {
    'no-commit': 'The service sent no acknowledgement within 6 s of its work.',
    'no-fallback': 'The service did not publish the message to a dead-letter or retry queue again.',
  } as Partial<Record<Obstacle, string>>,
  rules: `The check starts the service, and restarts it whenever it exits. RabbitMQ's URL is in \`AMQP_URL\`.

- The check needs \`rabbitmq-server\`, and starts it in a temporary directory. For a server in a container, add
  \`${URL_FLAG}\`. That server is never restarted.
- Each check starts without your queues and exchanges, so you may change their arguments.`,

  /** Undefined if the usual words fit. */
  symptom(symptom: Symptom): string | undefined {
    switch (symptom.type) {
      case 'exited':
        return symptom.hasConnected
          ? undefined
          : `The service ${symptom.signal === null ? `exited with code ${symptom.code}` : `was ended by ${symptom.signal}`} before it connected to RabbitMQ. The URL is in AMQP_URL.`;
      case 'not-connected':
        return 'The service never connected to RabbitMQ. It must use the URL in AMQP_URL, without TLS.';
      case 'not-subscribed':
      case 'not-fetching':
        return `The service connected to RabbitMQ, but never consumed the queue ${symptom.topic}.${symptom.others.length > 0 ? ` It consumes ${symptom.others.join(', ')}.` : ''}`;
      case 'dead-letters':
        return `No valid message was processed. Some were dead-lettered to ${symptom.topics.join(', ')}.`;
      case 'unpublished':
        return `The service accepted orders, but none of them reached the queue within ${symptom.seconds} s.`;
      case 'no-commit':
        return 'The service acknowledged no message. Every message may fail before its acknowledgement.';
      default:
        return undefined;
    }
  },
};

const zh: typeof en = {
  noServer: (check) =>
    `这道练习需要 RabbitMQ，但没有找到 rabbitmq-server。请先安装：\n  ${howToInstall('rabbitmq')}\n也可以启动一个测试用的 RabbitMQ，再传入它的 URL：\n${CONTAINER}\n  ${check} ${URL_FLAG}`,
  hasServer:
    '这道练习需要 RabbitMQ。每次检查都会在临时目录里启动本机的 rabbitmq-server，也可以用 --broker URL 指定别的服务器。',
  onlyRabbitmq: (name) => `--broker 只用于 RabbitMQ 的练习，${name} 用的是 mqlab 自带的 broker。`,
  notUrl: '--broker 只能是 rabbitmq 或 amqp://USER:PASSWORD@HOST:PORT/VHOST',
  unusable:
    '检查程序用不了 RabbitMQ，这次没有判题。如果指定了 --broker，请确认服务器已启动、账号密码正确、虚拟主机存在。',
  passedInPart: (faults) => `注入 ${faults} 次故障后，服务仍满足要求，但有一条要求没有测试。`,
  noRestart:
    '没有测试 RabbitMQ 重启，因为 mqlab 不会重启你的服务器。队列和消息都持久化，才能保证重启后消息还在。要测试这一条，请安装 rabbitmq-server，再去掉 --broker 检查一次。',
  noCommit: '服务从不手动 ack，RabbitMQ 无法知道订单什么时候处理完。',
  deadLetters: (actual, expected) =>
    `检查发布了 ${expected} 条不是 JSON 的消息，死信队列里却有 ${actual} 条。每一条都必须原样进入死信队列。`,
  queue: (name) => `队列 ${name}`,
  obstacles: {
    'no-commit': '服务处理完消息后，6 秒内没有 ack。',
    'no-fallback': '服务没有再把这条消息发到死信队列或重试队列。',
  },
  rules: `服务由检查程序启动，退出后会被自动拉起。RabbitMQ 的 URL 在环境变量 \`AMQP_URL\` 里。

- 检查程序需要 \`rabbitmq-server\`，会在临时目录里启动它。如果 RabbitMQ 跑在容器里，请加上
  \`${URL_FLAG}\`。这台服务器不会被重启。
- 每次检查开始时，你的队列和交换机都还不存在，所以可以随意修改它们的参数。`,

  symptom(symptom) {
    switch (symptom.type) {
      case 'exited':
        return symptom.hasConnected
          ? undefined
          : `服务还没连上 RabbitMQ 就${symptom.signal === null ? `退出了，退出码为 ${symptom.code}` : `被信号 ${symptom.signal} 终止了`}。URL 在环境变量 AMQP_URL 里。`;
      case 'not-connected':
        return '服务始终没有连接 RabbitMQ。请使用环境变量 AMQP_URL 里的 URL，不要启用 TLS。';
      case 'not-subscribed':
      case 'not-fetching':
        return `服务连上了 RabbitMQ，但没有消费队列 ${symptom.topic}。${symptom.others.length > 0 ? `它消费的是 ${symptom.others.join('、')}。` : ''}`;
      case 'dead-letters':
        return `正常消息一条也没处理成功，有的还成了死信，进了 ${symptom.topics.join('、')}。`;
      case 'unpublished':
        return `服务接受了订单，但 ${symptom.seconds} 秒内没有一条进入队列。`;
      case 'no-commit':
        return '服务没有 ack 任何消息，可能每条消息都在 ack 之前就失败了。';
      default:
        return undefined;
    }
  },
};

export const RABBITMQ_WORDS: Readonly<Record<Lang, typeof en>> = { en, zh };
