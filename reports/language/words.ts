/** The page's own words in each language: headings, buttons, verdicts, and what stands where a run has nothing. */
import type { ClaimVerdict } from '../run-data.ts';
import type { Language } from './languages.ts';

/** What can happen to a message. */
export const harms = ['lost', 'doubled', 'overtaken'] as const;
export type Harm = (typeof harms)[number];

export type Words = {
  readonly verdicts: Readonly<Record<ClaimVerdict, string>>;
  readonly headings: Readonly<
    Record<'people say' | 'break' | 'cure' | 'code' | 'next' | 'cost' | 'wanted' | 'evidence', string>
  >;
  readonly before: string;
  readonly after: string;
  readonly typescript: string;
  readonly java: string;
  readonly answerInside: string;
  readonly labNotRun: (lab: string) => string;
  readonly nothingBroke: string;
  readonly anotherQuestion: string;
  readonly recorded: (date: string, machine: string) => string;
  readonly watchCure: string;
  readonly decisive: string;
  readonly back: string;
  readonly step: string;
  readonly play: string;
  readonly showAll: string;
  readonly toDecisive: string;
  /** What a reader may change in a story that runs in the page. */
  readonly change: string;
  readonly way: string;
  readonly asItBroke: string;
  readonly withCure: string;
  readonly moment: string;
  readonly atOnce: string;
  readonly afterStep: (text: string) => string;
  readonly sameCommand: string;
  /** Where a consumer group is, by partition. */
  readonly groupAt: (offsets: readonly string[]) => string;
  readonly allQuestions: string;
  readonly before_: string;
  readonly next_: string;
  readonly evidenceSummary: (verdicts: string, clients: string, runs: string) => string;
  /** The front page and what it leads to. */
  readonly title: string;
  readonly lead: string;
  readonly depth: string;
  readonly search: string;
  readonly nothingFound: string;
  readonly quiz: string;
  readonly quizLead: string;
  readonly quizShow: string;
  readonly quizAnswers: readonly [again: string, nearly: string, known: string];
  readonly quizDone: string;
  readonly quizProgress: string;
  readonly sheet: string;
  readonly print: string;
  readonly anki: string;
  readonly terms: string;
  readonly claims: string;
  readonly reports: string;
  readonly otherLanguage: string;
  readonly theme: readonly [system: string, light: string, dark: string];
  readonly skip: string;
  readonly harms: Readonly<Record<Harm, string>>;
  readonly mapColumns: readonly string[];
  readonly source: (date: string, machine: string) => string;
  /** A figure's unit as this language writes it. */
  readonly units: (text: string) => string;
};

const en: Words = {
  verdicts: {
    confirmed: 'Holds',
    refuted: 'Wrong',
    conditional: 'Holds only if',
    outdated: 'Outdated',
    'not measurable here': 'Not measured here',
    inconclusive: 'Not decided here',
  },
  headings: {
    'people say': 'What people usually say',
    break: 'See it break',
    cure: 'The cure',
    code: 'The code',
    next: 'They will ask next',
    cost: 'What it costs, what it does not cure',
    wanted: 'What the interviewer is after',
    evidence: 'Evidence',
  },
  before: 'Before',
  after: 'After',
  typescript: 'TypeScript, as it ran',
  java: 'Java, with Spring',
  answerInside: 'Answer',
  labNotRun: (lab) => `The lab ${lab} has not run here yet: npx mqlab lab run ${lab}`,
  nothingBroke: 'Nothing broke in any run.',
  anotherQuestion: 'another question',
  recorded: (date, machine) => `recorded on ${date}, ${machine}`,
  watchCure: 'Watch the same plan again, with the cure',
  decisive: 'the decisive step',
  back: 'Back',
  step: 'Step',
  play: 'Play',
  showAll: 'Show all',
  toDecisive: 'Decisive step',
  change: 'Change one thing',
  way: 'What is done',
  asItBroke: 'What went wrong above',
  withCure: 'The cure',
  moment: 'When the fault strikes',
  atOnce: 'At the very beginning',
  sameCommand: 'The same run on your command line',
  afterStep: (text) => `After “${text.replace(/\.$/, '')}”`,
  groupAt: (offsets) =>
    offsets.length === 0 ? 'Nothing committed yet' : `Committed up to offset ${offsets.join(', ')}`,
  allQuestions: 'All questions',
  before_: 'Before',
  next_: 'Next',
  evidenceSummary: (verdicts, clients, runs) =>
    `${verdicts} verdicts, ${clients} ${clients === '1' ? 'client' : 'clients'}, ${runs} runs. Replay any of them`,
  title: 'Message queues, answered by running them',
  lead: 'The questions of an interview, in the order in which they come. Every answer here was run on a real broker until it broke.',
  depth: 'Kafka in depth',
  search: 'Search a question or a term',
  nothingFound: 'Nothing found.',
  quiz: 'Quiz me',
  quizLead: 'Say the answer aloud, then look. What was hard comes again.',
  quizShow: 'Show the answer',
  quizAnswers: ['Missed it', 'Nearly', 'Knew it'],
  quizDone: 'That was all of them. What was hard comes first next time.',
  quizProgress: 'left',
  sheet: 'The sheet: two pages to print',
  print: 'Print',
  anki: 'Cards for Anki',
  terms: 'Terms',
  claims: 'Every claim and its verdict',
  reports: 'What the labs recorded',
  otherLanguage: '中文',
  theme: ['Theme: system', 'Theme: light', 'Theme: dark'],
  skip: 'To the text',
  harms: { lost: 'lost', doubled: 'doubled', overtaken: 'overtaken' },
  mapColumns: ['Where', 'Harm', 'What happens', 'What prevents it'],
  source: (date, machine) => `Figures from runs of ${date} on ${machine}.`,
  units: (text) => text,
};

const zhUnits: readonly (readonly [RegExp, string])[] = [
  [/records\/s/g, '条/秒'],
  [/\brecords\b/g, '条'],
  [/\(measured\)/g, '（实测）'],
  [/\(derived\)/g, '（推算）'],
  [/\(borrowed\)/g, '（引用）'],
  [/\(recorded\)/g, '（历史记录）'],
  [/\(given\)/g, '（给定）'],
];

const zh: Words = {
  verdicts: {
    confirmed: '成立',
    refuted: '不成立',
    conditional: '有条件成立',
    outdated: '已过时',
    'not measurable here': '本机未测',
    inconclusive: '本次未定论',
  },
  headings: {
    'people say': '大家通常怎么说',
    break: '看它怎么出错',
    cure: '正确做法',
    code: '代码',
    next: '接下来会追问',
    cost: '代价，以及它解决不了什么',
    wanted: '面试官想听什么',
    evidence: '证据',
  },
  before: '改之前',
  after: '改之后',
  typescript: 'TypeScript（实际运行的代码）',
  java: 'Java（Spring）',
  answerInside: '答案',
  labNotRun: (lab) => `实验 ${lab} 还没有在本机运行：npx mqlab lab run ${lab}`,
  nothingBroke: '所有运行都没有出错。',
  anotherQuestion: '另一个问题',
  recorded: (date, machine) => `${date} 录制于 ${machine}`,
  watchCure: '用正确做法把同样的过程再走一遍',
  decisive: '关键一步',
  back: '上一步',
  step: '下一步',
  play: '播放',
  showAll: '全部显示',
  toDecisive: '关键一步',
  change: '换个条件再跑',
  way: '怎么做',
  asItBroke: '上面出错的做法',
  withCure: '正确做法',
  moment: '故障什么时候发生',
  atOnce: '一开始就发生',
  sameCommand: '在命令行里重放这一次运行',
  afterStep: (text) => `在“${text.replace(/。$/, '')}”之后`,
  groupAt: (offsets) => (offsets.length === 0 ? '还没有提交 offset' : `已提交到 offset ${offsets.join('、')}`),
  allQuestions: '全部问题',
  before_: '上一题',
  next_: '下一题',
  evidenceSummary: (verdicts, clients, runs) => `${verdicts} 条结论，${clients} 种客户端，${runs} 次运行，都可以重放`,
  title: '消息队列面试题：每个答案都跑过',
  lead: '按面试时的提问顺序排列。这里的每个答案都在真实的 broker 上运行过，一直跑到它出错为止。',
  depth: '深入 Kafka',
  search: '搜索问题或术语',
  nothingFound: '没有找到。',
  quiz: '自测',
  quizLead: '先大声说出答案，再看。答得不好的会再次出现。',
  quizShow: '看答案',
  quizAnswers: ['不会', '差一点', '会了'],
  quizDone: '全部答完了。下次先考答得不好的。',
  quizProgress: '题剩余',
  sheet: '速记：打印成两页',
  print: '打印',
  anki: 'Anki 卡片',
  terms: '术语',
  claims: '所有说法和结论',
  reports: '实验记录（英文）',
  otherLanguage: 'English',
  theme: ['主题：跟随系统', '主题：浅色', '主题：深色'],
  skip: '跳到正文',
  harms: { lost: '丢失', doubled: '重复', overtaken: '乱序' },
  mapColumns: ['位置', '后果', '发生了什么', '怎么避免'],
  source: (date, machine) => `数据来自 ${date} 在 ${machine} 上的运行。`,
  units: (text) => zhUnits.reduce((result, [pattern, word]) => result.replace(pattern, word), text),
};

export function wordsOf(language: Language): Words {
  return { en, zh }[language];
}
