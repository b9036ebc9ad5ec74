/** Finds the pages of a SQLite b-tree, so that the changed pages of a copy say which rows may have changed. */

const INTERIOR = { index: 2, table: 5 } as const;
const DEPTH_MAX = 20;

/** A leaf of a table has the rowids above the previous leaf's `highest`, up to its own. The last has no bound. */
export interface TreePage {
  /** Index 0 is page 1. */
  readonly index: number;
  readonly isLeaf: boolean;
  readonly highest: bigint | undefined;
}

/** In key order. */
export function pagesOfTree(pages: readonly Buffer[], root: number): TreePage[] {
  const found: TreePage[] = [];
  const visit = (index: number, highest: bigint | undefined, depth: number): void => {
    const page = pages[index];
    if (page === undefined || depth > DEPTH_MAX) throw new Error('the database is corrupt');
    const start = index === 0 ? 100 : 0;
    const type = page[start];
    const isLeaf = type !== INTERIOR.index && type !== INTERIOR.table;
    found.push({ index, isLeaf, highest });
    if (isLeaf) return;
    for (let cell = 0; cell < page.readUInt16BE(start + 3); cell++) {
      const at = page.readUInt16BE(start + 12 + 2 * cell);
      visit(page.readUInt32BE(at) - 1, type === INTERIOR.table ? varint(page, at + 4) : undefined, depth + 1);
    }
    visit(page.readUInt32BE(start + 8) - 1, highest, depth + 1);
  };
  visit(root - 1, undefined, 0);
  return found;
}

/** The overflow pages of the rows in a table's leaf. An update can change one without changing the leaf. */
export function overflowOf(pages: readonly Buffer[], leaf: TreePage): Pick<TreePage, 'index'>[] {
  const page = pages[leaf.index]!;
  if (!chains.has(page)) chains.set(page, chainsOf(page, page.length - pages[0]![20]!));
  const found: Pick<TreePage, 'index'>[] = [];
  for (let next of chains.get(page)!) {
    for (; pages[next - 1] !== undefined && found.length < pages.length; next = pages[next - 1]!.readUInt32BE())
      found.push({ index: next - 1 });
  }
  return found;
}
const chains = new WeakMap<Buffer, number[]>();

/** The first overflow page of each row that has one (https://sqlite.org/fileformat2.html, section 1.6). */
function chainsOf(leaf: Buffer, usableBytes: number): number[] {
  const [localMin, localMax] = [Math.floor(((usableBytes - 12) * 32) / 255) - 23, usableBytes - 35];
  const endOfVarint = (start: number): number => {
    let at = start;
    while (leaf[at]! >= 0x80 && at < start + 8) at++;
    return at + 1;
  };
  const firsts: number[] = [];
  for (let cell = leaf.readUInt16BE(3); cell-- > 0;) {
    const at = leaf.readUInt16BE(8 + 2 * cell);
    const size = leaf[at]! < 0x80 ? 0 : Number(varint(leaf, at));
    if (size <= localMax) continue;
    const local = localMin + ((size - localMin) % (usableBytes - 4));
    firsts.push(leaf.readUInt32BE(endOfVarint(endOfVarint(at)) + (local <= localMax ? local : localMin)));
  }
  return firsts;
}

function varint(page: Buffer, start: number): bigint {
  let value = 0n;
  for (let at = start; at < start + 8; at++) {
    value = (value << 7n) | BigInt(page[at]! & 0x7f);
    if (page[at]! < 0x80) return value;
  }
  return BigInt.asIntN(64, (value << 8n) | BigInt(page[start + 8]!));
}
