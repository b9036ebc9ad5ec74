/** The Chinese words of a violation. */
import { isQueued, titleOf } from '../broker-terms.ts';
import type { ViolationKind } from '../kinds.ts';
import type { Phrases } from './en.ts';
import { FAULTS_ZH, placeOf } from './faults.zh.ts';
import { spaced as t } from './spaced.ts';

/** The units in which stores and decoders count, in the singular and the plural. */
const UNITS = new Map<string, string>(
  (
    [
      ['record', 'records', '条消息'],
      ['message', 'messages', '条消息'],
      ['request', 'requests', '次请求'],
      ['mail', 'mails', '封邮件'],
      ['row', 'rows', '行'],
      ['line', 'lines', '行'],
      ['document', 'documents', '个文档'],
      ['element', 'elements', '个元素'],
      ['member', 'members', '个成员'],
      ['field', 'fields', '个字段'],
      ['key', 'keys', '个 key'],
      ['entry', 'entries', '条记录'],
    ] as const
  ).flatMap(([one, many, unit]) => [[one, unit] as const, [many, unit] as const]),
);
/** What stores report in place of a value. */
const STATES = new Map([
  ['missing', '不存在'],
  ['not set', '未赋值'],
  ['is set', '已赋值'],
]);

const SYMPTOMS: Readonly<Record<ViolationKind, (ids: string) => string>> = {
  lost: (ids) => t`丢失了${ids}`,
  duplicated: (ids) => t`重复处理了${ids}`,
  reordered: (ids) => t`乱序处理了${ids}`,
  stuck: (ids) => t`卡在了${ids}`,
  aborted: (ids) => t`处理了已中止事务里的${ids}`,
  slow: (ids) => t`消费积压太慢，积压始于${ids}`,
};

/** An amount such as `+1 row` with its unit in Chinese. Any other text is the server's or the user's. */
function amountOf(text: string): string {
  const words = text.split(' ');
  const unit = UNITS.get(words.at(-1)!);
  return unit === undefined || Number.isNaN(Number(words.at(-2))) ? text : words.with(-1, unit).join(' ');
}

export const all = (ids: readonly string[]): string => ids.join(' 和 ');
export const resultOf = (outcome: string | undefined): string =>
  outcome === undefined ? '（没有响应）' : outcome && `（结果：${amountOf(outcome)}）`;
const sumOf = (place: string, actual: string, who: string, expected: string): string =>
  t`${place}变化了${amountOf(actual)}，而${who}应使它变化${amountOf(expected)}。`;
const unknownIn = (kind: ViolationKind): string => `只看总数，无法判断是哪一条${kind === 'lost' ? '丢了' : '重复了'}。`;

export const ZH: Phrases = {
  faults: FAULTS_ZH,

  grammar: {
    instance: (number) => `实例 ${number}`,
    caller: '调用方',
    lane: (name) => name,
    sentence: (text) => text,
    joined: (sentences) => sentences.join(''),
    withPronoun: (rest) => t`它${rest.trimStart()}`,
    repeated: (sentence, count, isContinued) =>
      sentence.replace(/。$/, `，${isContinued ? '又重复了' : '共'} ${count} 次。`),
    cycle: (steps, rounds) => `以上 ${steps} 步又重复了 ${rounds} 次。`,
    omitted: (count) => `中间省略 ${count} 步。`,
    gist: (outcome) => outcome.split('。')[0]!,
  },

  calls: {
    request: (who, label, ids, to, outcome) => [
      t`${who}向${to}发出${ids.length === 0 ? '' : t`${all(ids)}的`}请求“${label}”${resultOf(outcome)}。`,
      label,
    ],
    applied: (id, place) => [t`此时服务已经把${id}写入了${place}。`, t`${id}已写入${place}`],
    unreadable: (who, ids, to, outcome) => [
      t`${who}向${to}发出${all(ids)}的请求${resultOf(outcome)}。`,
      ids.join('、'),
    ],
    response: (dependency, label, who, outcome) => [
      t`${dependency}响应了${who}的请求“${label}”${resultOf(outcome)}。`,
      amountOf(outcome),
    ],
    send: (id) => [t`调用方把${id}发给服务。`, id],
    acknowledged: (id) => [t`调用方收到了${id}的成功响应。`, '成功响应'],
    unacknowledged: (id) => [t`调用方没有收到${id}的成功响应。`, '没有成功响应'],
    lastError: (who, line) => [`${t`${who}最后输出的错误是：`}“${line}”`, '最后的错误'],
    keyReused: (who, by) => [t`${who}忽略了这个请求，因为${by}已经用过同一个 Idempotency-Key。`, '幂等键已被用过'],
  },

  outcomes: {
    listedBy: (flag) => t`${flag}列出的结果`,
    effects: '处理结果',
    slow: (actual, expected) => `消费积压期间，同时进行的请求最多只有 ${actual} 个，而要求是 ${expected} 个。`,
    aborted: (id, place) => t`${id}的事务已中止，它却出现在${place}中。`,
    split: (id, other, place) =>
      t`${id === other ? t`${id}的几条消息` : t`${id}和${other}的`}${'key'}相同，却进了不同的分区。消费${place}时，它们可能乱序。`,
    overtaken: (id, by) => t`${by}比${id}先生效。两者的 key 相同，而先发送的是${id}。`,
    sumOfLast: (place, actual, expected, count, kind) =>
      sumOf(place, actual, `最近 ${count} 条消息`, expected) + unknownIn(kind),
    sumOfThese: (place, actual, expected, count, kind) =>
      sumOf(place, actual, `这 ${count} 条消息`, expected) + unknownIn(kind),
    sumOfOne: (place, actual, expected, id) => sumOf(place, actual, id, expected),
    value: (id, place, actual, expected) =>
      t`${id}的${place}最终为${STATES.get(actual) ?? actual}，正确结果应为${STATES.get(expected) ?? expected}。`,
    amount: (id, place, actual, expected) =>
      t`${id}在${place}中的结果是${amountOf(actual)}，正确结果应为${amountOf(expected)}。`,
    repeated: (id, count, place) =>
      place === undefined ? t`${id}生效了${count}次。` : t`${id}在${place}中出现了${count}次。`,
    identical: (id, count, place) => t`${id}向${place}写入了${count}次完全相同的内容。`,
    processedAgain: (id) => t`${id}被再次处理。`,
    belowCommit: (id, offset, partition) => t`消费者组已提交${partition}的 offset ${offset}，但${id}仍被再次处理。`,
    deadLetter: (id, topic) => t`${id}进了死信${placeOf(titleOf(topic))}，没有生效。`,
    notKept: (id) => t`${id}没有连同原来的 key 和 value 保存到死信 topic。`,
    notKeptInQueue: (id) => t`${id}没有原样保存到死信队列。`,
    partial: (id, present, absent) => t`${present}中有${id}，${absent}中却没有。`,
    missing: (id, place) => t`${id}始终没有出现在${place}中。`,
    overwritten: (id, place) => t`${id}原本在${place}中，被这次请求覆盖了。`,
    crashLoop: (id, exits) => t`服务退出了${exits}次，始终卡在${id}。`,
    allDeadLetters: (seconds, topic) =>
      t`故障后的${seconds}秒里，${!isQueued(topic) ? '该分区的' : ''}新消息全都进了${placeOf(topic)}。`,
    unsettled: (id, seconds) => t`过了${seconds}秒，${id}仍未被确认。`,
    leftBehind: (id, seconds) => t`服务处理了后面的消息，但过了${seconds}秒仍未处理完${id}。`,
    stall: (id, seconds, isAfterFault) =>
      t`${id}等了${seconds}秒，始终没有进展。${isAfterFault ? '这条消息是故障结束后才发送的。' : ''}`,
  },

  remarks: {
    avoidableCount: (count) => `有 ${count} 条消息被重复处理，而且没有任何故障可以解释。`,
    avoidable: '没有任何故障可以解释这次重复，所以即使改为 at-least-once，也会有 avoidable-duplicate 警告。',
    strayCommits: (lane, group, sent) => {
      const each = sent.map(
        (to) => `${to.group === group ? '' : t`消费者组${to.group}的 `}${to.lane}${to.error ? `（${to.error}）` : ''}`,
      );
      return t`它以消费者组${group}读取${lane}，提交的却是${each.join('、')}。`;
    },
    writesWith: (to, setting) => t`它写入${to}时用的是${setting}。`,
    useSetting: (setting) => t`改用${setting}。`,
    onlyIn: (effects) => t`这一次只影响了${effects.join('、')}。`,
    bookkeeping: (effect, flag) => t`如果${effect}只是记录尝试次数，请加上${flag}。`,
    outbox: (broker) =>
      t`向${broker}发送消息无法放进这个原子操作，所以要使用本地消息表（outbox），或者在 id 已存在时也照常发送。等${broker}确认之后，才能删除或标记表里的记录。`,
    callFirst: '对外部服务的调用无法回滚，所以要等调用成功之后再提交 id。',
    sequence: '同一序列的消息共用实体的 id，所以要按事件 id 或版本号去重。',
    oldestFirst: '另请确认 --effects 是按从旧到新的顺序输出的。',
  },

  headline({ service, kind, ids, more, isAmbiguous, hasWrongValue, isFaultless, reproduced, attempts, control }) {
    const listed = t`${ids.join('、')}${more > 0 ? `等 ${ids.length + more} 条消息` : ''}`;
    const symptom = hasWrongValue
      ? t`为${listed}写入了错误的值`
      : SYMPTOMS[kind](isAmbiguous ? t`${listed}中的至少一条` : listed);
    const times = reproduced === 0 ? '只出现过一次' : `重跑 ${attempts} 次，复现 ${reproduced} 次`;
    const how = isFaultless ? '逐条发送' : control?.reproduced ? '故障结束后' : '不注入故障';
    const controls = control === undefined ? '' : `；${how}对照 ${control.attempts} 次，出现 ${control.reproduced} 次`;
    return t`${service}${isFaultless ? '在没有故障时' : ''}${symptom}（${times}${controls}）`;
  },

  headings: {
    story: '事情经过',
    cause: '可能的原因',
    fix: '修复方法',
    log: '日志',
    study: '延伸阅读',
    replay: '重放',
    studyAt: (url, command) => `${url}（先运行 ${command}）`,
    logCaption: '服务当时的输出：',
    replayCaption: '重放这个故障：',
    background: (title) => `背景知识：${title}`,
    modelAnswer: '学习手册（`mqlab report serve`）给出的参考回答：',
    trap: '**易错点**：',
  },
};
