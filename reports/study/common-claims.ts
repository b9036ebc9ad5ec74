/**
 * The `claims` section of a question. Each entry is a heading such as `### dedup/C72 refuted` and an explanation.
 *
 * Invariants: the quote is the claim's text in the run that judged it, so a verdict cannot refer to another sentence.
 * The explanation is shown only with the verdict that it was written for.
 */
import { markdownText } from '../escape.ts';
import type { Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import type { ClaimText, ClaimVerdict } from '../run-data.ts';
import { systemsOfClaim, testedOn } from '../systems.ts';
import { splitAtHeadings } from '../template.ts';
import { fillLines, partLines, proseOf, type Sources } from './fill.ts';

type CommonClaim = {
  /** The claim as Markdown. */
  readonly quote: string;
  readonly verdict: ClaimVerdict;
  /** The verdict in bold, followed by its explanation, as Markdown. */
  readonly explanation: string;
  /** A sentence that names the systems on which the claim was judged. Absent if the run names none. */
  readonly testedOn?: string;
};

const HEADING = /^([a-z][a-z0-9-]*)\/(C\d+) (confirmed|refuted|conditional|outdated|not measurable here)$/;

export function claimTextIn({ text, zh }: ClaimText, language: Language): string {
  return language === 'zh' ? (zh ?? text) : text;
}

/** Claims of labs that have not been run are omitted. */
export function commonClaimsOf(sources: Sources, problems: string[] = []): CommonClaim[] {
  const { language, runs } = sources;
  const words = wordsOf(language);
  return splitAtHeadings(partLines(sources, 'claims')).flatMap(({ heading, lines }) => {
    const where = `line ${(heading ?? lines[0]!).number}`;
    const [, lab, id, written] = HEADING.exec(heading?.text ?? '') ?? [];
    if (lab === undefined) {
      problems.push(
        `${where}: expected "### LAB/CLAIM VERDICT" with confirmed, refuted, conditional, outdated or not measurable here`,
      );
      return [];
    }
    const run = runs.get(lab);
    if (run === undefined) return [];
    const claim = run.claims.find((each) => each.id === id);
    if (claim === undefined) {
      problems.push(
        `${where}: lab ${lab} has no claim ${id}; allowed: ${run.claims.map((each) => each.id).join(', ')}`,
      );
      return [];
    }
    const verdict = run.verdicts.find((row) => row.claim === id)?.claimVerdict ?? 'inconclusive';
    const explanation =
      verdict === written
        ? words.judged(verdict, words.verdicts[verdict], proseOf(fillLines(lines, sources)))
        : words.otherVerdict(words.verdicts[verdict], lab);
    const quote = words.quoted(markdownText(claimTextIn(claim, language)));
    return [{ quote, verdict, explanation, testedOn: testedOn(systemsOfClaim(run, id!), language) || undefined }];
  });
}
