import { execSync } from 'node:child_process';
import { platformHas } from '@mqlab/core/ports/real/platform.ts';
import { expect, test } from 'vitest';
import { escapedBytes, UNESCAPE, unescapedBytes } from './escaped-bytes.ts';

const ALL = Buffer.from(Array.from({ length: 256 }, (_, at) => at));

test('every byte survives escaping', () => expect(unescapedBytes(escapedBytes(ALL))).toEqual(ALL));

test.runIf(platformHas('posix-shell')).each([escapedBytes(ALL), '订单\\t\\\\n\\01\\0 1\\n\n\n'])(
  'mqlab unescapes text %# as the shell does',
  (input) => expect(unescapedBytes(input)).toEqual(execSync(UNESCAPE, { input })),
);
