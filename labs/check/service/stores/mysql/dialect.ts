import { COMMENT, type Dialect, ESCAPED, NUMBER } from '../../protocols/sql.ts';

export const DIALECT: Dialect = {
  tokens: new RegExp(
    String.raw`(?<comment>--\s.*|#.*|${COMMENT})|(?<name>\x60[^\x60]*\x60)|(?<parameter>\?)|` +
      String.raw`(?:\b(?:x|_\w+ ?))?${ESCAPED}|${ESCAPED.replaceAll("'", '"')}|${NUMBER}`,
    'gi',
  ),
  spansDatabases: true,
};
