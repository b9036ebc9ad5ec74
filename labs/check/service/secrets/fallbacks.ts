/** The values for the references in the options that the environment does not have. They stay where `--init` found them. */
import { classify, named } from './classify.ts';
import type { Variable } from './configured.ts';

/**
 * Each variable under its own name. The password in `DATABASE_URL` is also `DATABASE_URL_PASSWORD`, and a further
 * secret in it is `DATABASE_URL_PASSWORD_2`.
 */
export function fallbacksOf(variables: readonly Variable[]): Record<string, string> {
  const whole = variables.map(([name, value]): Variable => [name.replace(/\W/g, '_'), value]);
  const parts = whole.flatMap(([name, value]) =>
    classify(value, named(name))
      .secrets.map((span) => value.slice(...span))
      .filter((part) => part !== value)
      .map((part, at): Variable => [`${name}_PASSWORD${at === 0 ? '' : `_${at + 1}`}`, part]),
  );
  const all = [...whole, ...parts];
  return Object.fromEntries(all.filter(([name], at) => all.findIndex(([other]) => other === name) === at));
}
