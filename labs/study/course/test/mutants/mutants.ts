/** Mechanical mutations of the lines that each stage adds to the Node solution. */
import { type ESTree, parseSync, Visitor } from 'rolldown/utils';
import { SEARCH } from '../../grade/grader.ts';
import type { Failure } from '../../grade/run.ts';
import { searchOf } from '../../plans/stage-plans.ts';
import { sourcesOf } from '../../sources.ts';
import { STAGES } from '../../workspace.ts';
import { type Attempt, type Edit, withGrader } from '../attempt.ts';

interface Mutant {
  /** Such as `5 log.cjs roll: this.flush(); => ;`. It has no line number, so most edits of a solution keep it. */
  readonly name: string;
  readonly stage: number;
  readonly edit: Edit;
}

type Span = Pick<ESTree.Span, 'start' | 'end'>;

const FIRST_STAGE = 3;
const OPERATORS: Readonly<Record<string, string>> = {
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
  '===': '!==',
  '!==': '===',
};

export const MUTANTS: readonly Mutant[] = STAGES.filter((stage) => stage >= FIRST_STAGE).flatMap((stage) => {
  const known = new Set([...sourcesOf(stage - 1, 'node').values()].flatMap((text) => text.split('\n')));
  const counts = new Map<string, number>();
  return [...sourcesOf(stage, 'node')].flatMap(([file, text]) =>
    mutationsOf(file, text).flatMap(({ start, end, to, within }): Mutant[] => {
      if (known.has(text.slice(text.lastIndexOf('\n', start) + 1, text.indexOf('\n', start)))) return [];
      const name = `${stage} ${file} ${within}: ${text.slice(start, end)} => ${to}`.replace(/\s+/g, ' ');
      const count = (counts.get(name) ?? 0) + 1;
      counts.set(name, count);
      const edit = [text, text.slice(0, start) + to + text.slice(end)] as const;
      return [{ name: count === 1 ? name : `${name} (${count})`, stage, edit }];
    }),
  );
});

/** Removes a statement, negates or drops a condition, or moves a bound by one. */
function mutationsOf(file: string, text: string): (Span & { to: string; within: string })[] {
  const mutations: ReturnType<typeof mutationsOf> = [];
  let within = 'top';
  const source = ({ start, end }: Span): string => text.slice(start, end);
  const replace = ({ start, end }: Span, ...texts: string[]): void => {
    for (const to of texts) mutations.push({ start, end, to, within });
  };
  const condition = ({ test }: { test: Span }): void => replace(test, 'true', 'false', `!(${source(test)})`);
  new Visitor({
    FunctionDeclaration: ({ id }) => void (within = id!.name),
    MethodDefinition: ({ key }) => void (within = source(key)),
    PropertyDefinition: ({ key }) => void (within = source(key)),
    ExpressionStatement: (node) => replace(node, ';'),
    IfStatement: condition,
    ConditionalExpression: condition,
    LogicalExpression: (node) => replace(node, source(node.left), source(node.right)),
    BinaryExpression: (node) => {
      const other = OPERATORS[node.operator];
      const isNegated = mutations.some(({ start, to }) => start === node.start && to === `!(${source(node)})`);
      if (other !== undefined && !(isNegated && other.endsWith('==')))
        replace(node, `${source(node.left)} ${other} ${source(node.right)}`);
    },
    CallExpression: (node) => {
      if (/^Math\.(min|max)$/.test(source(node.callee)))
        replace(node, ...node.arguments.map((each) => `${source(node.callee)}(${source(each)})`));
    },
    Literal: (node) => {
      if (typeof node.value === 'number')
        replace(node, String(node.value + 1), ...(node.value > 1 ? [String(node.value - 1)] : []));
    },
  }).visit(parseSync(file, text).program);
  return mutations;
}

/** Runs the plans of a default `mqlab course check`, starting with the mutant's own stage. */
export function failureOf({ stage, edit }: Mutant, options: Partial<Attempt> = {}): Promise<Failure | null> {
  return withGrader({ ...options, stage, edits: [edit] }, async (grader) => {
    for (let each = stage; each >= 1; each--) {
      const { failure } = await grader.grade(each, each === stage ? SEARCH : searchOf(SEARCH.seed, 0));
      if (failure !== null) return failure;
    }
    return null;
  });
}
