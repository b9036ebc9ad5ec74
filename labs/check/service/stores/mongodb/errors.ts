/**
 * MongoDB's transient errors. The server aborts the command's transaction and gets `isMaster` in its place. The error
 * takes its cluster time and topology version from that reply, so a driver does not wait for an election.
 */

import { type Document, serialize } from 'bson';
import { namedError } from '../../phrases/faults.en.ts';
import { type ListedError, type Role, WORK, WRITES } from '../../protocols/protocol.ts';

const OP_MSG = 2013;
const MORE_TO_COME = 2;
/** The header, the flags and the kind of the first section. */
const PREFIX_BYTES = 21;

export interface MongoError extends ListedError {
  fields(command: Document, role: Role, hello: Document): Document;
}

export const MONGO_ERRORS: readonly MongoError[] = [
  {
    ...namedError('not-primary'),
    roles: [...WORK, 'commit'],
    fields(command, role, { topologyVersion }) {
      const isTransactional = 'autocommit' in command;
      const label = isTransactional && role !== 'commit' ? 'TransientTransactionError' : 'RetryableWriteError';
      const common = { topologyVersion, ...('txnNumber' in command && { errorLabels: [label] }) };
      if (role !== 'read' || isTransactional)
        return { ...common, errmsg: 'not primary', code: 10107, codeName: 'NotWritablePrimary' };
      // A secondary serves a read with any other preference, and a cursor survives a stepdown.
      return !('getMore' in command) && (command.$readPreference?.mode ?? 'primary') === 'primary'
        ? { ...common, errmsg: 'not primary and secondaryOk=false', code: 13435, codeName: 'NotPrimaryNoSecondaryOk' }
        : { ...common, errmsg: 'node is recovering', code: 13436, codeName: 'NotPrimaryOrSecondary' };
    },
  },
  {
    ...namedError('write-conflict', '112'),
    // Outside a transaction, the server retries the write itself.
    roles: [],
    rolesInTransaction: WRITES,
    fields: () => ({
      errorLabels: ['TransientTransactionError'],
      errmsg:
        'Caused by :: Write conflict during plan execution and yielding is disabled. :: Please retry your operation or multi-document transaction.',
      code: 112,
      codeName: 'WriteConflict',
    }),
  },
];

export function substituteFor(command: Document, requestId: number): Buffer {
  const { lsid, txnNumber, autocommit, apiVersion, apiStrict, apiDeprecationErrors } = command;
  const common = { apiVersion, apiStrict, apiDeprecationErrors, $db: 'admin' };
  const hello = message({ [apiVersion === undefined ? 'isMaster' : 'hello']: 1, ...common }, { requestId });
  if (autocommit === undefined || command.startTransaction) return hello;
  const abort = { abortTransaction: 1, lsid, txnNumber, autocommit, ...common };
  return Buffer.concat([message(abort, { flags: MORE_TO_COME }), hello]);
}

export function errorReply(fields: Document, { $clusterTime, operationTime }: Document, responseTo: number): Buffer {
  return message({ ok: 0, ...fields, $clusterTime, operationTime }, { responseTo });
}

function message(body: Document, { requestId = 0, responseTo = 0, flags = 0 }): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(PREFIX_BYTES), serialize(body, { ignoreUndefined: true })]);
  for (const [at, value] of [bytes.length, requestId, responseTo, OP_MSG, flags].entries())
    bytes.writeInt32LE(value, 4 * at);
  return bytes;
}
