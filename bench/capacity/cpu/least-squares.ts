const SWEEPS = 2000;

const dot = (a: readonly number[], b: readonly number[]): number => a.reduce((all, x, i) => all + x * b[i]!, 0);

/** Finds the weights that are not negative and with which the columns add up to `targets`, by coordinate descent. */
export function leastSquares(
  columns: readonly (readonly number[])[],
  targets: readonly number[],
): { readonly weights: number[]; readonly error: number } {
  const weights = columns.map(() => 0);
  const residuals = [...targets];
  for (let sweep = 0; sweep < SWEEPS; sweep++)
    for (const [at, column] of columns.entries()) {
      const step = Math.max(-weights[at]!, dot(column, residuals) / dot(column, column));
      weights[at]! += step;
      for (const [row, value] of column.entries()) residuals[row]! -= step * value;
    }
  return { weights, error: Math.sqrt(dot(residuals, residuals)) };
}
