/** Returns the node with the given ID, or the only node if `id` is undefined. Throws otherwise. */
export function findNode<Node extends { readonly id: number }>(nodes: readonly Node[], id: number | undefined): Node {
  if (id === undefined) {
    if (nodes.length !== 1) throw new Error(`which node? nodes: ${nodes.map((node) => node.id).join(', ')}`);
    return nodes[0]!;
  }
  const found = nodes.find((node) => node.id === id);
  if (found === undefined) throw new Error(`no node ${id}; nodes: ${nodes.map((node) => node.id).join(', ')}`);
  return found;
}
