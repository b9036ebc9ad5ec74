/** The strings of the editor. Verdicts and stories come from the kit. */
import { wordsHook } from '@mqlab/reports/cluster-view/language-context.ts';
import { defineWords } from '@mqlab/reports/language/vocabulary.ts';
import { CODE_CHARACTERS_MAX } from '../protocol.ts';
import { LINK_CHARACTERS_MAX } from './link.ts';
import { SILENT_SECONDS_MAX } from './sandbox.ts';

const [LINK_MAX, CODE_MAX] = [LINK_CHARACTERS_MAX, CODE_CHARACTERS_MAX].map((count) => count.toLocaleString('en'));

const en = {
  run: 'Run',
  stop: 'Stop',
  replay: 'Replay its failing run',
  reset: 'Start over',
  resetConfirm: 'Discard your edits and start over?',
  code: 'The lab file',
  keys: 'Ctrl+Enter or ⌘+Enter runs the file. Your edits are saved in this browser.',
  unsaved: 'This browser cannot save your edits. Download the file to keep them.',
  parameters: 'Parameters',
  seed: 'Selects the random faults and latencies. The same seed gives the same result.',
  idle: 'Run injects faults into the program, and shows the smallest run that breaks it.',
  starting: 'Starting the simulator…',
  searching: (side: string, done: number, of: number) => `Searching ${side}: run ${done} of about ${of}`,
  stopped: 'Stopped. The search did not finish, so the rest has no verdict.',
  outdated: 'This result is from before your last change.',
  yourCode: 'your code',
  verdicts: { pass: '✔ PASS', fail: '✘ FAIL', inconclusive: '? INCONCLUSIVE' },
  story: 'The smallest failing run. Select a step to mark its line. Times are simulated.',
  legend:
    'p1 is a producer, c1 a consumer, b1 a broker and r1 a record. orders-0@2 is a topic, a partition and an offset. APPLIED is an effect, such as a payment.',
  diagram: 'Sequence diagram',
  store: 'store',
  line: (line: number) => `line ${line}`,
  goTo: (line: number) => `Go to line ${line}`,
  output: 'Output of console.log',
  coverage: 'What the search covered',
  command: 'Replay it on the command line',
  replayLead: 'Download the file, and run:',
  otherRun:
    'This is not the run that the link recorded: the code or the release of mqlab differs. Press Run to search again.',
  problems: {
    syntax: (message: string) => message,
    import: (name: string) =>
      `The page cannot load "${name}". Here, a lab can import only mqlab, node:events and node:timers. Download the file, and run it with npx mqlab lab run FILE.`,
    loop: () => 'Endless loop: the code ran for 3 s without awaiting the consumer, producer, store or clock.',
    other: (message: string) => message,
    silent: () =>
      `One simulated run took more than ${SILENT_SECONDS_MAX} s, and was stopped. Look for a slow regular expression or SQL statement.`,
    broken: (message: string) => `The simulator was stopped after an unexpected message. ${message}`,
    large: () => `A file in the page can have at most ${CODE_MAX} characters.`,
  },
  inRun: (side: string, faults: string) =>
    `This happened in ${side}, ${faults ? `with the faults: ${faults}` : 'without any fault'}.`,
  share: 'Copy link',
  sharePractice: 'Copy practice link',
  download: 'Download file',
  downloadReport: 'Download report',
  noReport: 'Run the file to its end first.',
  link: 'The link',
  copied: 'The link is copied.',
  notCopied: 'Copy this link:',
  ofPractice: 'It hides the fix, but contains it.',
  ofFile: 'It opens this file on your computer. Others need a link from a published copy of the guide.',
  tooLarge: `The file is too large for a link of ${LINK_MAX} characters. Download it instead.`,
  refusals: {
    damaged: 'This link is damaged or incomplete. Ask its sender for a new one, and copy all of it.',
    oversized: `This link is too large. A link can have ${LINK_MAX} characters, and its file ${CODE_MAX}. Ask its sender for the file.`,
  },
  foreign:
    'This code comes from a link, and runs only when you start it. It then runs in a sandbox, without access to the network or to your data.',
  foreignTask: 'Repair the program until no fault breaks it.',
  hint: 'Show a hint',
  solution: 'Show the solution',
  solutionTitle: 'The solution',
  solved: 'Solved. The task is marked as done.',
  passed: 'Solved.',
  solvedWithHelp:
    'It passes. You have seen the solution, so the task is not marked as done. Start over to try without it.',
  graded: 'The records, faults and checks of the task apply, even if you change them in the file.',
};

const zh: typeof en = {
  run: '运行',
  stop: '停止',
  replay: '重放链接里的失败过程',
  reset: '重新开始',
  resetConfirm: '放弃你的修改，重新开始？',
  code: '实验文件',
  keys: '按 Ctrl+Enter 或 ⌘+Enter 运行。修改会保存在这个浏览器里。',
  unsaved: '这个浏览器无法保存你的修改。要保留，请下载文件。',
  parameters: '参数',
  seed: '随机种子，决定随机的故障和延迟。种子相同，结果就相同。',
  idle: '点击“运行”后，模拟器会向程序注入故障，并给出让它出错的最小过程。',
  starting: '正在启动模拟器…',
  searching: (side, done, of) => `正在搜索 ${side}：第 ${done} 次运行，共约 ${of} 次`,
  stopped: '已停止。搜索没有完成，剩下的部分没有结论。',
  outdated: '这是上一次修改之前的结果。',
  yourCode: '你的代码',
  verdicts: { pass: '✔ 通过', fail: '✘ 失败', inconclusive: '? 无法判定' },
  story: '下面是最小的失败过程。选中一步，可以标出对应的代码行。时间是模拟时间。',
  legend:
    'p1 是生产者，c1 是消费者，b1 是 broker，r1 是一条消息。orders-0@2 依次是 topic、分区和 offset。APPLIED 表示业务操作已生效，比如一次扣款。',
  diagram: '时序图',
  store: '存储',
  line: (line) => `第 ${line} 行`,
  goTo: (line) => `跳到第 ${line} 行`,
  output: 'console.log 的输出',
  coverage: '搜索范围',
  command: '在命令行重放',
  replayLead: '下载文件，然后运行：',
  otherRun: '这不是链接里记录的那次运行：代码或 mqlab 的版本变了。点击“运行”重新搜索。',
  problems: {
    syntax: (message) => `语法错误：${message.replace(/^SyntaxError: /, '')}`,
    import: (name) =>
      `页面无法加载“${name}”。在页面里，实验只能导入 mqlab、node:events 和 node:timers。请下载文件，用 npx mqlab lab run FILE 运行。`,
    loop: () => '死循环：代码运行了 3 秒，一直没有 await consumer、producer、store 或 clock。',
    other: (message) => `运行出错：${message}`,
    silent: () => `一次模拟运行超过了 ${SILENT_SECONDS_MAX} 秒，已被终止。请检查有没有很慢的正则表达式或 SQL 语句。`,
    broken: (message) => `模拟器发出了意外的消息，已被终止。${message}`,
    large: () => `页面里的文件最多 ${CODE_MAX} 个字符。`,
  },
  inRun: (side, faults) => `错误发生在 ${side}，${faults ? `注入的故障：${faults}` : '没有注入故障'}。`,
  share: '复制链接',
  sharePractice: '复制练习链接',
  download: '下载文件',
  downloadReport: '下载报告',
  noReport: '请先完整运行一次。',
  link: '链接',
  copied: '链接已复制。',
  notCopied: '请复制这个链接：',
  ofPractice: '页面会隐藏答案，但答案仍在链接里。',
  ofFile: '它指向你电脑上的文件。要发给别人，请在已发布的指南里复制链接。',
  tooLarge: `文件太大，放不进 ${LINK_MAX} 个字符的链接。请改为下载文件。`,
  refusals: {
    damaged: '这个链接已损坏或不完整。请让对方重发一次，并完整复制。',
    oversized: `这个链接太大。链接最多 ${LINK_MAX} 个字符，其中的文件最多 ${CODE_MAX} 个字符。请让对方直接发文件。`,
  },
  foreign: '这段代码来自链接，你不点击就不会运行。它只在沙箱里运行，访问不了网络和你的数据。',
  foreignTask: '修改程序，直到任何故障都不能让它出错。',
  hint: '看提示',
  solution: '看答案',
  solutionTitle: '参考答案',
  solved: '修好了。这道题已标记为完成。',
  passed: '修好了。',
  solvedWithHelp: '通过了。你看过答案，所以这道题没有标记为完成。可以重新开始，不看答案再做一遍。',
  graded: '判题用的是题目自带的消息、故障和检查项，在文件里改动它们不起作用。',
};

export const useWords = wordsHook(defineWords({ en, zh }));
