/** The labs that `npm start` runs. Lists of labs show them first. */
export const MAIN_LABS: readonly string[] = ['dedup', 'ordering', 'backlog', 'capacity'];

/** Compares the names of labs. A sort keeps the order of the other labs. */
export function mainLabsFirst(a: string, b: string): number {
  const rank = (lab: string): number => (MAIN_LABS.includes(lab) ? MAIN_LABS.indexOf(lab) : MAIN_LABS.length);
  return rank(a) - rank(b);
}
