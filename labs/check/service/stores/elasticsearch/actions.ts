/** The writes to single documents, alone or in a bulk request, and how the reader is told about them. */
import { randomUUID } from 'node:crypto';
import type { Access } from '../../protocols/protocol.ts';
import { withoutNumber } from '../numbered.ts';

export interface Action {
  readonly type: 'index' | 'create' | 'update' | 'delete';
  /** An index, an alias or a data stream. */
  readonly index: string;
  readonly id: string | undefined;
  readonly routing: string | undefined;
  readonly source: string;
  /** It has the sequence number with which the service read the document. */
  readonly isConditional: boolean;
  /** Overrides `require_alias` of the request. */
  readonly requiresAlias?: boolean;
}

export interface BulkAction extends Action {
  /** As in the request. */
  readonly lines: string;
}

/** The response to one action. `filter_path` can remove any field. */
export interface Result {
  readonly _index?: string;
  readonly _id?: string;
  readonly _seq_no?: number;
  readonly status?: number;
  readonly result?: string;
  readonly error?: { readonly type?: string };
}

/** The `key` of an access, as JSON. Without an id, only a search can find what was written. */
export interface Written {
  readonly index: string;
  readonly id?: string;
  readonly routing?: string | undefined;
  /** The name in the request, if it may be an alias that supplies the routing. */
  readonly alias?: string | undefined;
  /** Makes each write to a document a new key. It is random if the index keeps no sequence numbers. */
  readonly seqNo?: number | string;
}

/** The server writes these itself. */
export const INTERNAL_INDEX = /^(\.(?!ds-[^.])|\.ds-ilm-history|top_queries-|security-auditlog-)/;
const INCREMENT = /_source[\w.]*(?:\.([\p{L}\w]+)|\[['"]([^'"]+)['"]\])\s*(?:[+-]=|\+\+|--)/gu;

/** The daily indices of one name, and the backing indices of a data stream, are one collection. */
export function collectionNameOf(index: string): string {
  return withoutNumber(/^\.ds-(.+?)(?:-\d{4}\.\d\d\.\d\d)?-\d{6}$/.exec(index)?.[1] ?? index);
}

/** @throws SyntaxError if the body is not NDJSON. */
export function bulkActionsOf(body: string, index: string, routing: string | undefined): BulkAction[] {
  const lines = body.split('\n').filter((line) => line.trim() !== '');
  const actions: BulkAction[] = [];
  for (let at = 0; at < lines.length;) {
    const header = lines[at++]!;
    const [type, fields] = Object.entries(JSON.parse(header))[0] as [Action['type'], Record<string, string | null>];
    const source = type === 'delete' ? '' : (lines[at++] ?? '');
    actions.push({
      type,
      index: fields._index ?? index,
      id: fields._id?.toString(),
      routing: fields.routing?.toString() ?? routing,
      source,
      isConditional: fields.if_seq_no !== undefined,
      ...('require_alias' in fields && { requiresAlias: String(fields.require_alias) === 'true' }),
      lines: type === 'delete' ? `${header}\n` : `${header}\n${source}\n`,
    });
  }
  return actions;
}

export function accessOf(action: Action, { _index, _id, _seq_no }: Result = {}): Access {
  const { type, index, routing, source } = action;
  const isKnown = _index !== undefined && _id !== undefined && _seq_no !== undefined;
  const alias = routing === undefined && index !== _index ? index : undefined;
  const written: Written = isKnown
    ? { index: _index, id: _id, routing, alias, seqNo: _seq_no < 0 ? randomUUID() : _seq_no }
    : { index: _index ?? index };
  const common = { name: collectionNameOf(index), key: JSON.stringify(written) };
  const script = type === 'update' ? JSON.parse(source).script : undefined;
  if (script !== undefined) {
    const increments = [...String(script.source ?? script).matchAll(INCREMENT)].map(([, a, b]) => (a ?? b)!);
    return { ...common, kind: 'script', increments };
  }
  if (type === 'delete') return { ...common, kind: 'delete' };
  return { ...common, kind: action.id === undefined ? 'insert' : type === 'create' ? 'claim' : 'set' };
}
