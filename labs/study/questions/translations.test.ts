/** Finds edits that reached only one language. The texts are not literal translations, so only facts are compared. */
import { loadQuestions } from '@mqlab/reports/study/load-questions.ts';
import type { PartName, QuestionText } from '@mqlab/reports/template.ts';
import { expect, test } from 'vitest';

const PARTS: readonly PartName[] = ['answer', 'trap', 'diagram', 'claims', 'break', 'fix', 'next', 'depth', 'cost'];

function proseIn({ parts }: QuestionText, names: readonly PartName[]): string {
  const lines = names.flatMap((name) => parts.get(name)?.lines ?? []).map(({ text }) => text.trim());
  return lines.join(' ').replace(/```.*?```/g, '');
}

/** Code spans, KIPs and numbers such as 4.3. Counts are left out, because English spells them and Chinese uses 万. */
function factsIn(prose: string): string[] {
  return [...prose.matchAll(/`([^`]+)`|KIP-\d+|\d+(?:\.\d+)+(?!\d| ?[万亿]| [mb]illion)/g)].map(
    ([all, code]) => code ?? all,
  );
}

test.each(loadQuestions().written)('$name names the same settings and versions in both languages', ({ texts }) => {
  for (const [from, to] of [
    ['en', 'zh'],
    ['zh', 'en'],
  ] as const)
    for (const part of PARTS) {
      // The 30-second answer has a word limit, so the other language may give a detail later.
      const other = proseIn(texts[to], part === 'answer' ? PARTS : [part]);
      const missing = factsIn(proseIn(texts[from], [part])).filter((fact) => !other.includes(fact));
      expect.soft(missing, `missing from "${part}" in text.${to}.md`).toEqual([]);
    }
});
