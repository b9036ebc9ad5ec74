/** What `mqlab exercise` prints around the text of an exercise. The English table determines the type. */
import { howToInstall } from '@mqlab/bench/common/programs/install-advice.ts';
import type { ViolationKind } from '../../check/service/kinds.ts';
import { type Exercise, isOnRabbitmq } from './catalog.ts';
import { RABBITMQ_WORDS } from './rabbitmq-words.ts';
import type { Lang } from './text.ts';

const en = {
  requirements: 'Requirements',
  edit: 'Edit',
  check: 'Check',
  hint: 'Hint',
  start: 'Start',
  solution: 'Solution',
  ticket: 'Ticket',
  study: 'Study',
  progress: 'Progress',
  grades: { pass: 'passed', fail: 'failed', error: 'failed', inconclusive: 'inconclusive' },
  passedIn: (passed: number, count: number, directory: string) => `${passed} of ${count} passed in ${directory}`,
  noDirectory: (path: string) => `${path} is not a directory.`,
  notSaved: (reason: string) => `This grade was not saved, so "exercise list" will not show it: ${reason}`,
  studyAt: (command: string, url: string) => `${command}, then open ${url}`,
  taken: (paths: readonly string[]) =>
    `Nothing was written, because this would overwrite ${paths.join(', ')}. Choose another directory.`,
  installing: 'Installing the dependencies. This happens only once.',
  toolFailed: (program: string) => `${program} failed:`,
  noFile: (path: string) => `${path} is missing. To check a service in another language, add -- COMMAND.`,
  missing: {
    npm: 'npm was not found. Install Node.js 20 or newer, which includes it.',
    get python() {
      return `Python 3 with venv was not found. Install it (${howToInstall('python')}).`;
    },
    get python39() {
      return `Python 3.9 or newer was not found. Install it (${howToInstall('python')}).`;
    },
    get jdk() {
      return `A JDK 17 or newer was not found. Install one (${howToInstall('jdk')}).`;
    },
    get maven() {
      return `Maven was not found. Install it (${howToInstall('maven')}).`;
    },
  },
  violations: {
    lost: 'A message is missing from a place that must have it.',
    duplicated: 'A message was processed twice.',
    reordered: 'Two messages with the same key were processed out of order.',
    stuck: 'The service stopped making progress.',
    slow: 'The service is too slow.',
    aborted: 'A message of an aborted transaction was processed.',
  } satisfies Record<ViolationKind, string>,
  noCommit: 'The service commits no offsets in a consumer group, so each restart would process the whole topic again.',
  deadLetters: (actual: number, expected: number) =>
    `The check wrote ${expected} bad records, and the dead-letter topic has ${actual}. It must have each of them, with its key and value.`,
  timeout: (actual: number, expected: number) =>
    `The consumer’s timeout is ${actual} s. The ticket allows ${expected} s.`,
  late: (expected: number) => `Without any fault, an order was not published within ${expected} s.`,
  broken: 'The service does not do its job, even without faults.',
  inconclusive: 'The check cannot give a grade.',
  output: 'The service’s output:',
  passed: (faults: number) =>
    `The service met the requirements under ${faults} faults. A real outage can last longer than the ticket’s. If your retries have a limit, be ready to say what happens to the message then.`,
  interview: 'Whichever fix you chose, an interviewer listens for these points:',
  hintOf: (number: number, count: number) => `Hint ${number} of ${count}`,
  lastHint: 'That was the last hint.',
  wrote: (path: string) => `The solution is in ${path}.`,
  kept: (path: string) => `Your version is in ${path}.`,
  rules: `The check starts the service, and restarts it whenever it exits. The broker's address is in \`KAFKA_BOOTSTRAP_SERVERS\`.

- A consumer must commit its offsets in a consumer group, and start a new group at the earliest offset.
- The check removes a killed instance from its group at once, so the service never waits for a session timeout.`,
  readme: (service: string, rules: string) => `## How to work

The bug is in \`${service}\`. Fix it, and run these commands where mqlab is installed:

\`\`\`sh
npx mqlab exercise check DIR      # starts a broker, runs the service under faults, and shows what happened
npx mqlab exercise hint DIR       # one more hint each time
npx mqlab exercise solution DIR   # writes the solution, and keeps your file
\`\`\`

${rules}
- Unless the ticket names another store, keep any state in the file \`$DATABASE_FILE\`. It is new in each check and
  survives restarts.
- When a fault has ended, the service must make progress within 10 seconds. After the ticket's worst case, it has 30.

You may rewrite the service in any language. Build it, and run \`npx mqlab exercise check DIR -- COMMAND\`. The command
runs in this directory.`,
};

export type Words = typeof en;

const zh: Words = {
  requirements: '要求',
  edit: '修改',
  check: '检查',
  progress: '进度',
  grades: { pass: '已通过', fail: '未通过', error: '未通过', inconclusive: '无法判定' },
  passedIn: (passed, count, directory) => `共 ${count} 道，已通过 ${passed} 道（${directory}）`,
  noDirectory: (path) => `${path} 不是目录。`,
  notSaved: (reason) => `这次的结果没能保存，“exercise list”不会显示它：${reason}`,
  hint: '提示',
  start: '开始',
  solution: '答案',
  ticket: '工单',
  study: '复习',
  studyAt: (command, url) => `${command}，然后打开 ${url}`,
  taken: (paths) => `${paths.join('、')} 已存在，没有写入任何文件。请换一个目录。`,
  installing: '正在安装依赖，仅首次运行时需要。',
  toolFailed: (program) => `${program} 执行失败：`,
  noFile: (path) => `找不到 ${path}。如果换了别的语言，请在命令末尾加上 -- 启动命令。`,
  missing: {
    npm: '找不到 npm。请安装 Node.js 20 或更高版本，其中自带 npm。',
    get python() {
      return `找不到带 venv 的 Python 3。请先安装（${howToInstall('python')}）。`;
    },
    get python39() {
      return `找不到 Python 3.9 或更高版本。请先安装（${howToInstall('python')}）。`;
    },
    get jdk() {
      return `找不到 JDK 17 或更高版本。请先安装（${howToInstall('jdk')}）。`;
    },
    get maven() {
      return `找不到 Maven。请先安装（${howToInstall('maven')}）。`;
    },
  },
  violations: {
    lost: '有消息丢失了。经过如下：',
    duplicated: '有消息被重复处理了。经过如下：',
    reordered: '同一个 key 的两条消息乱序了。经过如下：',
    stuck: '服务卡住了，没有任何进展。经过如下：',
    slow: '消费太慢，并发请求数没有达标。',
    aborted: '服务处理了已中止事务里的消息。经过如下：',
  },
  noCommit: '服务没有在消费者组里提交 offset，每次重启都会把整个 topic 重新消费一遍。',
  deadLetters: (actual, expected) =>
    `检查写入了 ${expected} 条坏消息，死信 topic 里却有 ${actual} 条。每条坏消息都必须连同 key 和 value 一起进死信。`,
  timeout: (actual, expected) => `消费者的超时时间是 ${actual} 秒，而工单要求不超过 ${expected} 秒。`,
  late: (expected) => `没有任何故障，却有订单过了 ${expected} 秒还没发到 Kafka。`,
  broken: '还没注入故障，服务就没能完成它的工作。',
  inconclusive: '这次检查无法下结论。',
  output: '服务的输出：',
  passed: (faults) =>
    `注入 ${faults} 次故障后，服务仍满足全部要求。线上的故障可能比工单里的更久。如果你的重试有上限，要能说清楚重试次数耗尽后消息去了哪里。`,
  interview: '不管你用的是哪种改法，面试时都要讲到这几点：',
  hintOf: (number, count) => `提示 ${number}/${count}`,
  lastHint: '提示已经用完了。',
  wrote: (path) => `参考答案已写入 ${path}。`,
  kept: (path) => `你的版本保存在 ${path}。`,
  rules: `服务由检查程序启动，退出后会被自动拉起。broker 的地址在环境变量 \`KAFKA_BOOTSTRAP_SERVERS\` 里。

- 消费者必须在消费者组里提交 offset，新的消费者组要从最早的 offset 开始消费。
- 被杀掉的实例会立即被移出消费者组，所以服务不用等会话超时。`,
  readme: (service, rules) => `## 怎么做

bug 在 \`${service}\` 里。改好之后，在安装了 mqlab 的目录下运行：

\`\`\`sh
npx mqlab exercise check DIR      # 启动 broker，给服务注入故障，并列出事情的经过
npx mqlab exercise hint DIR       # 每运行一次多给一条提示
npx mqlab exercise solution DIR   # 写入参考答案，你的文件会保留
\`\`\`

${rules}
- 除非工单另有说明，需要保存的状态请放在文件 \`$DATABASE_FILE\` 里：每次检查都是新文件，服务重启后内容还在。
- 故障结束后，服务要在 10 秒内恢复；如果是工单里说的最坏情况，放宽到 30 秒。

也可以用任何语言重写这个服务：自己构建好，再运行 \`npx mqlab exercise check DIR -- 启动命令\`。启动命令在本目录下执行。`,
};

export const WORDS: Readonly<Record<Lang, Words>> = { en, zh };

/** With the terms of the exercise's broker. */
export function wordsOf(exercise: Exercise, lang: Lang): Words {
  const { noCommit, deadLetters, rules } = RABBITMQ_WORDS[lang];
  return isOnRabbitmq(exercise) ? { ...WORDS[lang], noCommit, deadLetters, rules } : WORDS[lang];
}
