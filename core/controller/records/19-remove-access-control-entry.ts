import { message, uuid } from '../../protocol/schema.ts';

/** Deletes an ACL. */
export const RemoveAccessControlEntryRecord = message(
  'RemoveAccessControlEntryRecord',
  { versions: '0', flexible: '0+' },
  { id: uuid() },
);
