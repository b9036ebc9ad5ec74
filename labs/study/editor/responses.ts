/** Converts the results and errors of a lab file to what the editor shows. Pure. */
import { messageOf } from '@mqlab/core/support/errors.ts';
import { type Language, perLanguage } from '@mqlab/reports/language/languages.ts';
import { vocabularyOf } from '@mqlab/reports/language/vocabulary.ts';
import { hasDecorators } from '../../kit/user-lab/file/compile.ts';
import { faultsOf, type Setup } from '../../kit/user-lab/file/definition.ts';
import type { Step } from '../../kit/user-lab/output/relevance.ts';
import { detailOf } from '../../kit/user-lab/output/result.ts';
import { lineOf } from '../../kit/user-lab/output/step-lines.ts';
import { shortStory } from '../../kit/user-lab/output/story.ts';
import { SOURCE } from '../../kit/user-lab/run/source.ts';
import { type SideResult, verdictOf } from '../../kit/user-lab/search/verdict.ts';
import { PAGE_LACKS } from '../playground/engine/node-for-labs.ts';
import { type Draft, LINES_MAX, type Problem, type ShownStep, TEXT_CHARACTERS_MAX, type Verdict } from './protocol.ts';

/** The history notes these as calls of the store. */
const KAFKA_CALL = /^(sendOffsets|addPartitions|deleteRecords|abortTransaction|acknowledge|close|poll)/;

export const clipped = (text: string): string =>
  text.length > TEXT_CHARACTERS_MAX ? `${text.slice(0, TEXT_CHARACTERS_MAX - 1)}…` : text;

export function verdictMessage(setup: Setup, result: SideResult): Omit<Verdict, 'token' | 'output'> {
  const { side, shown } = result;
  const verdict = verdictOf(result);
  const stories = perLanguage((language) => (verdict === 'fail' ? shortStory(shown, language) : []));
  const steps = stories.en.slice(0, LINES_MAX).map((step, at): ShownStep => {
    const { time, process, type, precedesGap } = step;
    return {
      ...{ time, process, precedesGap, line: lineOf(step, shown.callSites ?? []), link: linkOf(step) },
      text: perLanguage((language) => clipped((stories[language][at] ?? step).text)),
      tone: type === 'fault' || type === 'effect' ? type : undefined,
    };
  });
  const detail = perLanguage((language) => clipped(detailOf(setup, result, language)));
  return { kind: 'verdict', side, verdict, detail, steps, historyHash: shown.historyHash };
}

export const faultsLine = (setup: Setup, language: Language): string =>
  vocabularyOf(language).labeled({ en: 'Faults', zh: '注入的故障' }[language], faultsOf(setup).join(', ') || '–');

function linkOf({ type, text, event, process, call }: Step): ShownStep['link'] {
  if (event !== undefined || /^(b\d+|all|admin|end|coordinator)$/.test(process)) return 'in-kafka';
  if (call?.data.type === 'poll') return call.data.records[0]?.topic === SOURCE ? undefined : 'from-kafka';
  if (type === 'assign' || type === 'revoke') return 'from-kafka';
  if (['send', 'commit', 'transaction'].includes(type) || KAFKA_CALL.test(text)) return 'to-kafka';
  return type === 'effect' || (type === 'store' && !text.startsWith('accept ')) ? 'to-store' : undefined;
}

export function problemOf(error: unknown, { name, code }: Draft): Problem {
  const [, line, rest] = new RegExp(`^(?:${name}\\.ts(?::(\\d+))?: )?(.*)`, 's').exec(messageOf(error))!;
  const problem = { kind: 'problem', line: line === undefined ? undefined : Number(line) } as const;
  const [, module] = rest!.split(PAGE_LACKS);
  if (module !== undefined) return { ...problem, cause: 'import', message: clipped(module) };
  if (hasDecorators(code)) return { kind: 'problem', cause: 'import', message: '@decorator' };
  const cause = rest!.startsWith('SyntaxError: ') ? 'syntax' : rest!.includes('hangs in a loop') ? 'loop' : 'other';
  return { ...problem, cause, message: clipped(rest!) };
}
