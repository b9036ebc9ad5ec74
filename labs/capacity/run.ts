/** Runs `mqlab capacity`. It loads only the modules that the flags need. */
import { oneOf } from '@mqlab/core/cli/kit/usage-error.ts';
import { languages } from '@mqlab/reports/language/languages.ts';
import type { QuestionFlags } from './input/question.ts';
import type { LoadTestFlags } from './load-test/flags.ts';

export interface CapacityFlags extends QuestionFlags, LoadTestFlags {
  readonly explain?: boolean;
  readonly json?: boolean;
  readonly lang?: string;
  readonly out?: string;
}

export async function runCapacity(flags: CapacityFlags, args: readonly string[]): Promise<void> {
  if (flags.loadTest) return (await import('./load-test/command.ts')).loadTest(flags, args);
  const isChinese = oneOf('--lang', flags.lang ?? 'en', languages) === 'zh';
  const { answerOf, jsonOf } = await import('./answer.ts');
  const answer = await answerOf(flags);
  if (flags.json) console.log(JSON.stringify(jsonOf(answer)));
  else {
    const { summaryText } = await import('./output/summary.ts');
    const say = isChinese ? (await import('./output/chinese/chinese.ts')).inChinese : (text: string): string => text;
    console.log(summaryText(answer, flags.explain ? Infinity : undefined, say));
    if (flags.explain) {
      const { planText } = await import('./output/print.ts');
      const { inputTablesText, shownSections } = await import('./output/topics.ts');
      console.log(`\n${inputTablesText(answer).trimEnd()}`);
      const { isTTY, columns = 100 } = process.stdout;
      const sections = shownSections(answer);
      const color = isTTY === true && process.env.NO_COLOR === undefined;
      process.stdout.write(`\n${planText({ ...answer, sections }, answer.question.constants, { columns, color })}`);
    } else console.log(say('Use --explain for the topics and formulas, or --out DIR for a report with charts.'));
  }
  if (flags.out !== undefined) (await import('./output/report.ts')).writeCapacityReport(flags.out, answer, args);
}
