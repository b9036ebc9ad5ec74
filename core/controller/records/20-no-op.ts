import { message } from '../../protocol/schema.ts';

/** Has no effect. An idle controller writes it to advance the log end offset. */
export const NoOpRecord = message('NoOpRecord', { versions: '0', flexible: '0+' }, {});
