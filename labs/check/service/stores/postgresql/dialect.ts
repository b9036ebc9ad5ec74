import { COMMENT, type Dialect, ESCAPED, NUMBER } from '../../protocols/sql.ts';

export const DIALECT: Dialect = {
  tokens: new RegExp(
    String.raw`(?<comment>--.*|${COMMENT})|(?<name>"[^"]*")|(?<parameter>\$\d+)|` +
      String.raw`\be${ESCAPED}|'(?:[^']+|'')*(?:'|$)|(?<tag>\$\w*\$)[^]*?(?:\k<tag>|$)|${NUMBER}`,
    'gi',
  ),
  foldsNames: true,
};
