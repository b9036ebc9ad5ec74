/** Correct designs that differ from the solutions, as edits of the Node ones. `submitted/` has whole programs. */
import type { Edit } from './attempt.ts';

export const OTHER_DESIGNS: readonly (readonly [stage: number, design: string, ...edits: Edit[]])[] = [
  [1, 'returns one record per fetch', ['request.max', '1']],
  [
    2,
    'replaces its file with a compressed copy',
    ['class Broker', "const { gunzipSync, gzipSync } = require('node:zlib');\nclass Broker"],
    ["disk.read('log')", "('log' in disk.list() ? gunzipSync(disk.read('log')) : '')"],
    ["disk.append('log', ", "disk.delete('new'); disk.append('new', gzipSync("],
    ['stringify(request.records)', 'stringify([...this.records, ...request.records])'],
    ['\\n`);', "\\n`)); disk.rename('new', 'log');"],
  ],
  [
    4,
    'fsyncs every 80 ms, and before a fetch',
    ['after(0,', 'after(80,'],
    ['const end =', 'this.flush(); const end ='],
  ],
  [
    4,
    'reads the disk in its constructor, and has a field named like a method',
    ['  waiting = [];', '  waiting = []; fetch = disk.list();'],
  ],
  [5, 'has segments of a fixed size', ['Math.min(retention / 4, 10000)', '700']],
  [
    6,
    'returns one record per fetch, and needs many commands for each',
    ['request.max', '1'],
    [
      'const end = this.log',
      "for (let n = 0; n < 120; n++) require('./machine.cjs').disk.delete('none'); const end = this.log",
    ],
  ],
  [
    8,
    'is silent for 1.5 s after each role',
    ['POLL_MS = 20', 'POLL_MS = 100'],
    ['this.leader = leader;', 'this.leader = leader; this.silent = 15;'],
    ['if (!this.isLeader) this.pull', 'if (--this.silent < 0 && !this.isLeader) this.pull'],
  ],
  [8, 'polls slowly', ['POLL_MS = 20', 'POLL_MS = 400']],
  [
    9,
    'relies on a network without duplicates',
    ["type: 'pull', epoch", "type: 'pull', id: (this.id = (this.id ?? 0) + 1), epoch"],
    [
      'const { offset, lastEpoch } = pull;',
      'const { offset, lastEpoch } = pull; const key = [follower, pull.epoch, pull.id].join(); if (this[key]) this.log.truncate(0); this[key] = true;',
    ],
  ],
  [9, 'truncates one batch at a time', ['Math.min(shared.end, this.log.endOf(shared.epoch).end)', 'offset - 1']],
];
