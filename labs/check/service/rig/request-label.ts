/** Guesses a short label for a request that no decoder has parsed, such as a statement to Oracle or Cassandra. */
import { labelOf } from '../protocols/text.ts';
import { PROTOCOLS } from '../stores/list.ts';

const HTTP_REQUEST = /^([A-Z]{3,7} [^\s?]+)\S* HTTP\/1\.[01]\r\n/;
/** A statement ends at the first binary byte. */
const SQL =
  /(?:INSERT|UPDATE|DELETE|SELECT|MERGE|WITH|CALL)\s[\t\n\r -~]+|(?:BEGIN|START TRANSACTION|COMMIT|ROLLBACK)\b/gi;

/** Empty for a binary request, such as the execution of a prepared statement. Headers and query strings are left out. */
export function requestLabel(request: string, mask: (text: string) => string = String): string {
  const start = request.slice(0, 2000);
  const label =
    HTTP_REQUEST.exec(start)?.[1] ??
    PROTOCOLS.map((each) => each.sketch?.(start)).find(Boolean) ??
    start.match(SQL)?.join('; ') ??
    '';
  return labelOf(label, (text) => mask(text).replace(/[^ -~]+/g, ' '));
}
