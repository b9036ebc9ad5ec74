/** What `mqlab course` prints around the texts of its stages. The English table determines the type. */
import type { Lang } from '../../exercises/text.ts';

const en = {
  stage: (stage: number, title: string) => `Stage ${stage}: ${title}`,
  tried: (plans: number, crashes: number) =>
    ` (${plans} plan${plans === 1 ? '' : 's'}${crashes > 0 ? `, ${crashes} crashes` : ''})`,
  grading: (plan: number) => `running plan ${plan}`,
  gradingRandom: (plan: number, of: number) => `running random plan ${plan} of ${of}`,
  shrinking: 'looking for the shortest failure',
  interview: 'You can now answer this interview question:',
  next: 'NEXT',
  opening: 'This is how your queue fails that stage:',
  finished: 'You have finished the course.',
  replayPassed: 'This plan no longer fails. Run the whole check to continue.',
  notRepeatable:
    'The same plan gave another result when it ran again, so a replay may differ. Your program probably depends on real files, real time, random numbers or the order of a hash map.',
  text: 'Text',
  protocol: 'Protocol',
  replay: 'Replay',
  serve: 'Serve',
  clients: 'Clients',
  disk: 'Disk',
  omitted: (count: number) => `(${count} more steps. A replay with --trace shows them.)`,
  diskAfter: (node: string, step: number) => `The disk of ${node} at step ${step}, before recovery:`,
  diskNow: 'The files at that point, with their sizes in bytes:',
  noFiles: 'No files.',
  moreFiles: (count: number) => `(${count} more)`,
  flushedFile: (bytes: number) => `${bytes} bytes, all fsynced`,
  unflushedFile: (bytes: number, written: number, flushed: number) =>
    `${bytes} bytes. Before the crash it had ${written}, of which ${flushed} were fsynced.`,
  flushed: 'fsynced  ',
  unflushed: 'unflushed',
  stderr: 'The end of its stderr:',
  needsCommand: (example: string) => `This directory has no starter, so give the command of your program: ${example}`,
  steps: 'A suggested order',
  fittingHint: (stage: number) => `The first hint is the closest match for your last failure, in stage ${stage}.`,
  solutionIn: (stage: number, directory: string) =>
    `The solution of stage ${stage} is in ${directory}. Your files are unchanged. Compare them, or continue the course there.`,
  readme: (main: string | undefined) => `# Build your own message queue

${main === undefined ? 'Write a program that speaks the protocol in [MANUAL.md](MANUAL.md), and add `-- COMMAND` to `check` and `serve`.' : `Edit \`${main}\`, and add files beside it as it grows. [MANUAL.md](MANUAL.md) has the protocol and the rules of the disk.`}

\`\`\`sh
mqlab course check     # grade the stages up to the current one, and open the next
mqlab course hint      # one more hint
mqlab course solution  # write our solution to solutions/
mqlab course serve     # accept Kafka clients
\`\`\``,
};

export type CourseWords = typeof en;

const zh: CourseWords = {
  stage: (stage, title) => `第 ${stage} 关：${title}`,
  tried: (plans, crashes) => `（${plans} 轮测试${crashes > 0 ? `，${crashes} 次崩溃` : ''}）`,
  grading: (plan) => `正在运行第 ${plan} 轮测试`,
  gradingRandom: (plan, of) => `正在运行随机测试（${plan}/${of}）`,
  shrinking: '正在寻找最短的故障过程',
  interview: '现在你可以回答这道面试题了：',
  next: '下一关',
  opening: '你现在的队列还过不了这一关：',
  finished: '你已经完成了全部课程。',
  replayPassed: '这轮测试已经通过。运行完整的检查即可继续。',
  notRepeatable:
    '同一轮测试再跑一次，结果不一样，所以重放的结果也可能不同。程序很可能依赖了真实文件、真实时间、随机数或哈希表的遍历顺序。',
  text: '题目',
  protocol: '协议',
  replay: '重放',
  serve: '运行',
  clients: '客户端',
  disk: '磁盘',
  omitted: (count) => `（省略 ${count} 步，重放时加 --trace 可以看到。）`,
  diskAfter: (node, step) => `第 ${step} 步时 ${node} 的磁盘（恢复之前）：`,
  diskNow: '此时的文件及其字节数：',
  noFiles: '没有文件。',
  moreFiles: (count) => `（另有 ${count} 个文件）`,
  flushedFile: (bytes) => `${bytes} 字节，全部已落盘`,
  unflushedFile: (bytes, written, flushed) => `${bytes} 字节。崩溃前有 ${written} 字节，其中 ${flushed} 字节已落盘。`,
  flushed: '已落盘   ',
  unflushed: '其余部分 ',
  stderr: 'stderr 的最后几行：',
  needsCommand: (example) => `这个目录没有初始代码，请给出启动程序的命令：${example}`,
  steps: '建议的实现顺序',
  fittingHint: (stage) => `上一次失败在第 ${stage} 关，第一条提示和它最相关。`,
  solutionIn: (stage, directory) =>
    `第 ${stage} 关的参考答案在 ${directory}。你的文件没有改动，可以对照着看，也可以在那个目录里继续闯关。`,
  readme: (main) => `# 从零手写消息队列

${main === undefined ? '按 [MANUAL.md](MANUAL.md) 里的协议写一个程序，运行 `check` 和 `serve` 时加上 `-- COMMAND`。' : `从 \`${main}\` 写起，需要时可以在同一目录添加文件。协议和磁盘的规则见 [MANUAL.md](MANUAL.md)。`}

\`\`\`sh
mqlab course check     # 检查到当前这一关，通过后进入下一关
mqlab course hint      # 再看一条提示
mqlab course solution  # 把参考答案写到 solutions/
mqlab course serve     # 让 Kafka 客户端连上来
\`\`\``,
};

export const COURSE_WORDS: Readonly<Record<Lang, CourseWords>> = { en, zh };
