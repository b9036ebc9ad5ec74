/** The strings of lab reports. Text that comes from a run is translated by `study/labels.ts`. */
import type { ClaimVerdict, RunVerdict } from '../run-data.ts';
import type { Language } from './languages.ts';

const en = {
  language: 'en' as Language,
  labeled: (label: string, text: string) => `**${label}:** ${text}`,
  /** Verdicts, variants and other identifiers. */
  term: (identifier: string) => identifier,
  columns: {
    scenario: 'Scenario',
    result: 'Result',
    expected: 'Expected',
    runs: 'Runs',
    goals: 'Runs that reached each situation',
    seed: 'seed',
  },
  costColumns: ['Metric', 'Before', 'After', 'Change'],
  withinNoise: 'within the noise',
  scope: 'Scope',
  replay: 'Replay:',
  alsoSeen: (client: string, target: string) => `Also seen with ${client} on the ${target} target: `,
  lead: 'This report is generated from one run of the lab.',
  busyMachine:
    'This machine was busy, so do not rely on the times and rates of this run. The study guide keeps its recorded results.',
  recordedLead: (lab: string, date: string) =>
    `This is the summary of a run that was recorded on ${date}. For the full report, run \`npx mqlab lab run ${lab}\`.`,
  parameters: 'Parameters',
  records: 'Records',
  latestFindings: 'Findings of your latest run',
  otherFindings: (labs: string) => `For the other findings, run \`npx mqlab lab run ${labs}\`.`,
  notAsExpected: 'This run did not come out as expected.',
  busyTimes: 'The machine was busy, so real times and rates are unreliable.',
  finding: 'Finding',
  unexpected: (claims: string) => `**This run did not come out as expected for ${claims}.** The appendix has the runs.`,
  story: 'What happens to an order',
  pinnedStory: 'A fixed replay on mqlab’s simulator. The decisive step is in bold.',
  withFix: 'The same plan with the fix:',
  pipeline: 'On a whiteboard',
  pipelineCaption: 'Each percentage is a share of the records, calculated from the keys of this run.',
  diff: 'The bug and its fix',
  diffLead: (files: string) =>
    `The fix removes the lines with \`-\` and adds those with \`+\`. The code is in ${files}.`,
  next: 'Try next',
  result: 'Result',
  appendix: 'Appendix',
  explainedIn: 'The explanation is in the study guide:',
  explainedForDefaults: 'The study guide explains the lab with its default parameters and records:',
  otherLanguage: '中文',
  verdicts: 'Verdicts',
  counterexamples: 'Counterexamples',
  counterexamplesLead:
    'Each is the smallest failing run that the lab found. The decisive step is in bold. The steps call the records orders. Findings and timelines show their values, which are rows of the input file.',
  noCounterexample:
    'No run of this lab violated an invariant, so there is no counterexample. This is evidence, not proof.',
  measurements: 'Measurements',
  cost: 'Cost of the fix',
  noFinding: 'This run does not have the results for a finding.',
  claimsLead: (id: string) =>
    `The lab tests these common claims. An id such as ${id} identifies a claim in the reports and in \`--json\`.`,
  usualSetup: (client: string, system: string, seed: string) =>
    `Unless a result says otherwise, it is as expected, and comes from ${system} with the client ${client} and the seed ${seed}.`,
  replays: 'Replay',
  replaysLead: (lab: string) =>
    `A replay token prints the plan and the steps of its run, and \`--history FILE\` saves the whole history. A run also writes \`data/${lab}.json\`, with all inputs, derived values and history hashes.`,
  methodText:
    'A scenario runs generated plans of operations and faults, and checkers judge each history. A `before` scenario runs without the fix, and an `after` scenario runs with it. The `sim` target runs mqlab’s broker in simulated time, and `local` runs it as real processes.',
  limits: 'Limits',
};

const zhTerms: Readonly<Record<ClaimVerdict | RunVerdict, string> & Record<string, string>> = {
  confirmed: '成立',
  refuted: '不成立',
  conditional: '有条件成立',
  outdated: '已过时',
  'not measurable here': '本实验无法判定',
  inconclusive: '暂无结论',
  holds: '未发现违反',
  violated: '违反',
  'legal anomaly': 'Kafka 允许的异常',
  measured: '实测',
  recorded: '此前实测',
  derived: '推算',
  before: '修复前',
  after: '修复后',
  'as expected': '符合预期',
  skipped: '已跳过',
  or: '或',
};

const zh: typeof en = {
  language: 'zh',
  labeled: (label, text) => `**${label}**：${text}`,
  term: (identifier) => zhTerms[identifier] ?? identifier,
  columns: {
    scenario: '场景',
    result: '结果',
    expected: '预期',
    runs: '运行次数',
    goals: '触发各情形的次数',
    seed: '种子',
  },
  costColumns: ['指标', '之前', '之后', '变化'],
  withinNoise: '在误差范围内',
  scope: '适用范围',
  replay: '重放：',
  alsoSeen: (client, target) => `在 ${target} 目标上用 ${client} 也能复现：`,
  lead: '本报告由实验的一次运行生成。时间线、运行环境和其他测量值见英文版。',
  busyMachine: '本机负载过高，这次测得的耗时和吞吐不可信。学习指南仍使用此前记录的结果。',
  recordedLead: (lab, date) => `这是 ${date} 一次运行的摘要。运行 \`npx mqlab lab run ${lab}\` 可以得到完整报告。`,
  parameters: '参数',
  records: '输入数据',
  latestFindings: '最近一次运行的发现',
  otherFindings: (labs) => `运行 \`npx mqlab lab run ${labs}\` 可以看到其余实验的结果。`,
  notAsExpected: '本次运行的结果不符合预期。',
  busyTimes: '本机负载过高，实测的耗时和吞吐不可信。',
  finding: '主要发现',
  unexpected: (claims) => `**本次运行中 ${claims} 的结果不符合预期**。详见附录。`,
  story: '一个订单的经历',
  pinnedStory: '在 mqlab 的模拟器上重放一次固定的运行。加粗的是关键一步。',
  withFix: '用正确做法重放同样的过程：',
  pipeline: '白板图',
  pipelineCaption: '百分比是各自分到的消息占比，按本次运行的 key 算出。',
  diff: '修复改了哪几行',
  diffLead: (files) => `\`-\` 是修复时删掉的行，\`+\` 是新增的行。完整代码见 ${files}。`,
  next: '接下来试试',
  result: '实验结果',
  appendix: '附录',
  explainedIn: '讲解见学习指南：',
  explainedForDefaults: '学习指南按默认的参数和数据讲解这个实验：',
  otherLanguage: 'English',
  verdicts: '结论',
  counterexamples: '反例',
  counterexamplesLead: '每个反例都是实验找到的最小出错过程。加粗的是关键一步。',
  noCounterexample: '这个实验没有任何一次运行违反不变量，所以没有反例。这是证据，不是证明。',
  measurements: '测量结果',
  cost: '修复的代价',
  noFinding: '本次运行的结果不足以得出结论。',
  claimsLead: (id) => `实验检验了下面这些常见说法。${id} 这样的编号用来在报告和 \`--json\` 里指代一条说法。`,
  usualSetup: (client, system, seed) =>
    `除非另有注明，结果都符合预期，来自 ${system}，客户端是 ${client}，种子是 ${seed}。`,
  replays: '重放',
  replaysLead: (lab) =>
    `重放会打印那次运行的计划和步骤，\`--history FILE\` 可以保存完整历史。全部输入、推算值和历史哈希在运行生成的 \`data/${lab}.json\` 里。`,
  methodText:
    '每个场景运行自动生成的操作和故障计划，再由检查器判定每份历史。场景分为修复前和修复后两种。`sim` 目标按模拟时间运行 mqlab 的 broker，`local` 目标用真实进程运行它。',
  limits: '局限',
};

export type ReportWords = typeof en;
export const reportWords: Readonly<Record<Language, ReportWords>> = { en, zh };
