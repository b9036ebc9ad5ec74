/**
 * Counts the work that protobufjs will do on a file, before it starts, because its parser cannot be interrupted.
 *
 * It compares each field, option and reserved range with the earlier ones of its block, builds the full name of each
 * declaration, and searches all declarations for each extension and service.
 */
import protobuf from 'protobufjs';
import type { WorkBudget } from '../work-budget.ts';

const STEPS_PER_TOKEN = 3;
const STEPS_PER_BLOCK = 20;
const COMPARED_TOKENS_PER_STEP = 32;
const COMPARED_EVERYWHERE = new Set(['option', 'reserved', 'import']);

interface Block {
  /** The first word of its statement, or `file`. */
  readonly kind: string;
  /** The length of its full name. */
  characters: number;
  comparedTokens: number;
}

/** Returns a function to call with each file that goes into one root. */
export function parseCostCounter(budget: WorkBudget): (text: string) => void {
  let [declarations, searches] = [0, 0];
  return (text) => {
    budget.spend(0, text.length);
    const tokens = protobuf.tokenize(text, false);
    const blocks: Block[] = [{ kind: 'file', characters: 0, comparedTokens: 0 }];
    let statement: string[] = [];
    for (let token = tokens.next(); token !== null; token = tokens.next()) {
      if (token === '"' || token === "'") token += `${tokens.next()}${tokens.next()}`;
      statement.push(token);
      const [block, keyword] = [blocks.at(-1)!, statement[0]!];
      const isIndexed = block.kind === 'file' || block.kind === 'enum';
      if (!isIndexed || COMPARED_EVERYWHERE.has(keyword)) block.comparedTokens++;
      if (block.kind === 'file' && keyword === 'package') block.characters += token.length;
      const compared = block.kind === 'file' && !COMPARED_EVERYWHERE.has(keyword) ? 0 : block.comparedTokens;
      budget.spend(STEPS_PER_TOKEN + compared / COMPARED_TOKENS_PER_STEP, block.characters);

      if (token === '{' || token === '=') {
        declarations++;
        const isSearch = block.kind === 'extend' || keyword === 'service';
        if (isSearch) searches++;
        budget.spend(((isSearch ? declarations : 0) + searches) / 2);
      }
      if (token === '{' || token === '[') {
        budget.spend(STEPS_PER_BLOCK);
        const characters = block.characters + statement.join('').length;
        // The fields of a oneof belong to its message.
        const isOneof = keyword === 'oneof' && !isIndexed;
        blocks.push(isOneof ? block : { kind: statement.length === 3 ? keyword : '', characters, comparedTokens: 0 });
        budget.checkDepth(blocks.length);
      } else if ((token === '}' || token === ']') && blocks.length > 1) blocks.pop();
      if (/^[;{}[\]]$/.test(token)) statement = [];
    }
  };
}
