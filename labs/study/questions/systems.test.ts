/** Every number and every verdict that a reader sees names the system on which it was obtained. */
import { languages } from '@mqlab/reports/language/languages.ts';
import { renderEvidence } from '@mqlab/reports/render-evidence.ts';
import type { LabRunData } from '@mqlab/reports/run-data.ts';
import { unnamedSystems } from '@mqlab/reports/study/check-systems.ts';
import { commonClaimsOf } from '@mqlab/reports/study/common-claims.ts';
import { fillPart, proseOf } from '@mqlab/reports/study/fill.ts';
import { loadQuestions } from '@mqlab/reports/study/load-questions.ts';
import { questionMarkdown } from '@mqlab/reports/study/question-markdown.ts';
import { systemsOfClaim, systemsText } from '@mqlab/reports/systems.ts';
import { parseQuestionText } from '@mqlab/reports/template.ts';
import { describe, expect, test } from 'vitest';
import { REAL_TARGET, withSystems } from '../../kit/systems.ts';
import { attributionProblems } from '../../kit/test/attribution.ts';

const { written, recorded } = loadQuestions();
const runs = new Map(recorded.map((run) => [run.lab, run]));
const runOf = (lab: string): LabRunData => runs.get(lab)!;

test.each(recorded)('each result of $lab is attributed to the system that produced it', (run) => {
  expect(attributionProblems(run)).toEqual([]);
});

describe.each(languages)('%s', (language) => {
  test.each(written)(
    'question $name names the system (mqlab, Kafka or another) on which each number, verdict, chart and table was obtained',
    (question) => {
      const sources = { language, question, runs, questions: written };
      expect(unnamedSystems(sources)).toEqual([]);
      const page = questionMarkdown(question, sources).replaceAll('\\', '');
      for (const { testedOn } of commonClaimsOf(sources)) expect(page).toContain(`*${testedOn}*`);
      const pieces = [...question.texts[language].parts.keys()].flatMap((name) => fillPart(sources, name));
      for (const piece of pieces) {
        if (piece.kind !== 'chart' && piece.kind !== 'table') continue;
        const block = piece.kind === 'chart' ? page.slice(page.indexOf(`charts/${piece.lab}.${piece.name}`)) : page;
        for (const system of (piece.kind === 'chart' ? piece.chart : piece.table).systems!)
          for (const word of systemsText([system], language).split(' ')) expect(block).toContain(word);
      }
      // A person does not say "0.354 times" or quote a sample size.
      expect(proseOf(pieces).match(/\b0\.\d+(?:×|\s倍)|\bn = \d/g)).toBeNull();
    },
  );

  test.each(recorded)('the report of $lab names the system of each verdict in its finding', (run) => {
    const [, finding] = renderEvidence(run, language, written, ({ name }) => `${name}.md`).split(/^## /m);
    for (const { claim } of run.verdicts) {
      const notes = finding!
        .trim()
        .split('\n\n')
        .at(-1)!
        .split(/(?<=[.。]) (?=C\d)/);
      expect(
        notes.find((note) => new RegExp(`${claim}\\b`).test(note)),
        claim,
      ).toContain(systemsText(systemsOfClaim(run, claim), language));
    }
  });
});

describe('the attribution checks reject', () => {
  const judged = (lab: string, claim: string, change: object): string[] => {
    const run = runOf(lab);
    const verdicts = run.verdicts.map((row) => (row.claim === claim ? { ...row, ...change } : row));
    return attributionProblems({ ...run, verdicts });
  };

  test('a verdict on Kafka’s speed that was measured on mqlab’s broker', () => {
    expect(judged('storage', 'C57', { claimVerdict: 'confirmed' })).toEqual([
      'C57 is confirmed for Kafka, but ran on mqlab',
    ]);
  });

  test('a verdict on ActiveMQ that was measured on Artemis', () => {
    expect(judged('which-queue', 'C93', { claimVerdict: 'confirmed' })).toEqual([
      expect.stringContaining('C93 is confirmed for ActiveMQ'),
    ]);
  });

  test('a RabbitMQ result that is labeled as coming from the simulator', () => {
    expect(judged('high-availability', 'C115', { target: 'sim' })).toEqual([expect.stringContaining('target sim')]);
  });

  test('a RabbitMQ measurement that is attributed to mqlab', () => {
    expect(attributionProblems(withSystems(runOf('two-models'), {}, ['sim']))).toEqual([
      'rabbitmq.later mentions RabbitMQ, but is attributed to mqlab',
    ]);
  });

  test('prose that quotes a number without its system, although a neighboring item names it', () => {
    const cost =
      '# Q\n\n## cost\n\n- On mqlab it is\n  {{figure:acks/ratio.all}}.\n- On Kafka it is {{figure:acks/ratio.all}}.';
    const [first] = written;
    const question = {
      ...first!,
      texts: { ...first!.texts, en: { ...first!.texts.en, ...parseQuestionText(cost, []) } },
    };
    expect(unnamedSystems({ language: 'en', question, runs, questions: [] })).toEqual([
      'line 7: {{figure:acks/ratio.all}} is a result of mqlab’s broker; name that system',
    ]);
  });
});

test('withSystems() attributes a measurement to "external" if the lab ran on an external cluster, and to mqlab if it ran locally', () => {
  const systemsOn = (target: 'local' | 'external') =>
    withSystems(runOf('acks'), { 'ratio.*': [REAL_TARGET] }, ['sim', target]).figures['ratio.all']!.systems;
  expect([systemsOn('local'), systemsOn('external')]).toEqual([['mqlab'], ['external']]);
});
