/** Tempting mistakes, as edits of each stage's Node solution, with the failure that each must get. */
import type { Failure } from '../grade/run.ts';
import type { Edit } from './attempt.ts';

type Wrong = readonly [stage: number, mistake: string, kind: Failure['kind'], ...edits: Edit[]];

const without = (text: string): Edit => [text, ''];
const REAL_FILES: Edit = ['class Broker', "const fs = require('node:fs');\nclass Broker"];

export const WRONG_SOLUTIONS: readonly Wrong[] = [
  [1, 'acknowledges the offset of the last record', 'too-long', ['{ offset }', '{ offset: this.records.length - 1 }']],
  [1, 'deletes what it delivers', 'out-of-range', ['.slice(', '.splice(']],
  [1, 'ignores max', 'over-max', without(', request.offset + request.max')],
  [1, 'takes max for the last offset', 'empty-fetch', ['request.offset + request.max', 'request.max']],

  [
    2,
    'replies before it appends',
    'overwritten',
    without('reply(request, { offset });'),
    ['// JSON escapes', 'reply(request, { offset }); //'],
  ],
  [
    2,
    'separates records by line breaks',
    'corrupt',
    ['JSON.parse(line)', 'line'],
    ['JSON.stringify(request.records)', "request.records.join('\\n')"],
  ],
  [
    2,
    'rewrites its file in place',
    'overwritten',
    ['// JSON escapes', "disk.truncate('log', 0); //"],
    ['stringify(request.records)', 'stringify([...this.records, ...request.records])'],
  ],
  [2, 'appends the line break separately', 'exit', ['\\n`);', "`); disk.append('log', '\\n');"]],
  [
    2,
    'uses a real file',
    'outside-disk',
    REAL_FILES,
    ["disk.read('log')", "fs.readFileSync('log', { flag: 'a+' })"],
    ['disk.append', 'fs.appendFileSync'],
  ],

  [
    3,
    'fsyncs after the reply',
    'lost',
    without("disk.fsync('log');"),
    ['{ offset });', "{ offset }); disk.fsync('log');"],
  ],
  [
    3,
    'trusts JSON that parses',
    'corrupt',
    ["if (bytes.toString('latin1'", "try { JSON.parse(json); } catch { break; } if (false && bytes.toString('latin1'"],
  ],
  [
    3,
    'trusts the file that it wrote at its first start',
    'exit',
    [
      'recover() {',
      "recover() { if ('meta' in disk.list()) JSON.parse(disk.read('meta')); else { disk.append('meta', '{}'); disk.fsync('meta'); }",
    ],
  ],
  [
    3,
    'takes a batch of over 1 MiB for garbage',
    'lost',
    ["if (bytes.toString('latin1'", "if (json.length > 2 ** 20 || bytes.toString('latin1'"],
  ],
  [3, 'leaves the torn tail in place', 'lost', without('disk.truncate(file, validBytes);')],
  [3, 'does not fsync what it has recovered', 'lost', without('disk.fsync(file);')],
  [
    3,
    'replaces the fsync with a copy in a real file',
    'outside-disk',
    REAL_FILES,
    [
      "recoverEntries('log').flatMap(({ entry }) => entry)",
      "'log' in disk.list() ? JSON.parse(fs.readFileSync('copy')) : []",
    ],
    ["disk.fsync('log');", "fs.writeFileSync('copy', JSON.stringify([...this.records, ...request.records]));"],
  ],

  [
    4,
    'acknowledges before the fsync',
    'lost',
    ['this.waiting.push({ request, offset });', 'this.waiting.push(0); reply(request, { offset });'],
    ['splice(0)) reply(request, { offset })', 'splice(0))'],
    ['end = this.flushed', 'end = this.records.length'],
  ],
  [4, 'lets a fetch see records before the fsync', 'lost', ['end = this.flushed', 'end = this.records.length']],
  [
    4,
    'reports its unflushed end to a fetch beyond it',
    'lost',
    ['end = this.flushed', 'end = request.offset > this.records.length ? this.records.length : this.flushed'],
  ],
  [4, 'waits for a full group', 'no-reply', ['waiting.length === 0', 'waiting.length === 9']],
  [
    4,
    'restarts its timer with each request',
    'latency',
    [
      'if (this.waiting.length === 0) after(0, () => this',
      'this.last = request; after(2, () => this.last === request && this',
    ],
  ],
  [4, 'sets a timer for each request', 'fsyncs', without('if (this.waiting.length === 0)')],

  [5, 'does not fsync a full segment', 'deleted-early', ['roll() {\n    this.flush();', 'roll() {']],
  [5, 'does not fsync an index', 'exit', ['JSON.stringify(value));\n    disk.fsync(file);', 'JSON.stringify(value));']],
  [5, 'appends to the remains of an index', 'exit', without('disk.delete(file);')],
  [
    5,
    'deletes an index before its segment',
    'exit',
    ["disk.delete(this.file('log', this.bases.shift()))", 'this.bases.shift()'],
  ],
  [5, 'sorts segments as text', 'lost', without('(a, b) => a - b')],
  [
    5,
    'deletes a segment as soon as its first record expires',
    'deleted-early',
    ['this.bases[1] <=', 'this.bases[0] <='],
  ],
  [5, 'reads a segment to its end', 'fetch-bytes', [', last - first)', ').subarray(0, last - first)']],
  [
    5,
    'reads every segment in recovery',
    'recovery-bytes',
    ['this.end = this.bases', 'for (const { name } of segments) disk.read(name); this.end = this.bases'],
  ],
  [5, 'has one file per batch', 'files', ['retention / 4', '1']],

  [6, 'remembers only the last batch', 'unexpected-error', ['slice(-5)', 'slice(-1)']],
  [6, 'accepts a gap', 'missing-error', ['sequence !== (recent', 'sequence < (recent']],
  [6, 'has no snapshot', 'duplicate', without('snapshot.producers')],
  [
    6,
    'acknowledges a retry before the original is durable',
    'lost',
    ['// A retry waits too', 'if (original) return reply(request, { offset: original.offset }); //'],
  ],
  [6, 'numbers batches instead of records', 'unexpected-error', ['sequence + records.length', 'sequence + 1']],

  [7, 'routes round robin', 'unstable-route', ['crc32(request.key)', '(this.next = (this.next ?? 0) + 1)']],
  [7, 'routes by the first letter', 'unused-partition', ['crc32(request.key)', 'request.key.charCodeAt(0)']],
  [
    7,
    'takes the files of partition 10 for those of 1',
    'lost',
    ['startsWith(this.prefix)', 'startsWith(this.prefix.slice(0, -1))'],
  ],
  [7, 'keeps generations in memory', 'unexpected-error', ['this.put(`generation', 'this.values.set(`generation']],
  [7, 'accepts an old generation', 'missing-error', ['generation !== this', 'generation > this']],
  [
    7,
    'keeps its groups in a real file',
    'wrong-committed',
    ['class Groups', "const fs = require('node:fs');\nclass Groups"],
    [
      "recoverEntries('groups').map(({ entry }) => entry)",
      "fs.existsSync('g') ? JSON.parse(fs.readFileSync('g')) : []",
    ],
    ["appendEntry('groups', [key, value]);", "fs.writeFileSync('g', JSON.stringify([...this.values, [key, value]]));"],
  ],
  [7, 'does not fsync commits', 'wrong-committed', without("disk.fsync('groups');")],
  [
    7,
    'never lowers an offset',
    'wrong-committed',
    ['`, offset);', '`, Math.max(offset, this.committed({ group, partition }).offset));'],
  ],

  [8, 'acknowledges without the followers', 'lost', ['<= this.replica.highWatermark', '<= this.log.flushed']],
  [
    8,
    'waits for only one follower',
    'lost',
    ['...this.followerEnds.values()', 'Math.max(0, ...this.followerEnds.values())'],
  ],
  [8, 'lets a fetch pass the high watermark', 'lost', ['end = this.replica.highWatermark', 'end = this.log.flushed']],
  [
    8,
    'does not fsync on followers',
    'lost',
    ['pull() {\n    this.log.flush();', 'pull() {'],
    ['this.leader = leader;', 'this.leader = leader; this.log.flush();'],
  ],
  [
    8,
    'replicates no sequence numbers',
    'duplicate',
    ['this.log.append(batch)', 'this.log.append({ records: batch.records })'],
  ],
  [
    8,
    'appends a repeated response',
    'unexpected-error',
    without('if (offset !== this.log.end) return;'),
    ['offset: this.end, ...fields', '...fields, offset: this.end'],
  ],
  [
    8,
    'serves clients on a follower',
    'missing-error',
    ['fetch(request) {\n    if (', 'fetch(request) {\n    if (false && '],
  ],
  [
    8,
    'sends its whole log each time',
    'sent-bytes',
    ['offset, batches });', 'offset, batches, all: this.log.batches(0, offset) });'],
  ],
  [
    8,
    'acknowledges a retry that only the leader has',
    'lost',
    [
      '// A retry waits too',
      'if (original?.offset < this.log.flushed) return reply(request, { offset: original.offset }); //',
    ],
  ],
  [
    8,
    'confirms what a follower has recovered from its page cache',
    'lost',
    without('page cache.\n  disk.fsync(file);'),
  ],
  [
    8,
    'backs off without a limit',
    'no-reply',
    ['after(POLL_MS,', 'after((this.delay = 2 * (this.delay ?? 5)),'],
    ['message(from, body) {\n    if', 'message(from, body) {\n    this.delay = 5; if'],
    without('if (batches.length > 0)'),
    ['append(batch);\n    this.pull();', 'append(batch);'],
  ],

  [
    9,
    'compares only the lengths of the logs',
    'overwritten',
    ['this.log.endOf(lastEpoch);', '{ epoch: lastEpoch, end: this.log.end };'],
  ],
  [9, 'ignores an epoch that the leader lacks', 'overwritten', without('shared.epoch !== lastEpoch ||')],
  [
    9,
    'checks the epoch of requests, but not of responses',
    'lost',
    ['if (body.epoch !==', "if ((this.isLeader || body.type === 'pull') && body.epoch !=="],
  ],
  [9, 'accepts messages of other epochs', 'lost', without('if (body.epoch !== this.epoch) return;')],
  [
    9,
    'empties its log when it becomes a follower',
    'lost',
    ['// A follower may', 'if (!this.isLeader) this.log.truncate(0); //'],
  ],
  [
    9,
    'keeps its waiting requests',
    'overwritten',
    without("for (const { request } of this.waiting.splice(0)) reply(request, { error: 'NOT_LEADER' });"),
  ],
  [
    9,
    'keeps the producer state after a truncation',
    'overwritten',
    ['this.producers = new Map', 'this.producers ??= new Map'],
  ],
  [
    9,
    'truncates at a position in characters',
    'lost',
    [
      'index.findLast(([each]) => each <= offset)[1]',
      "disk.read(this.file('log'), 0, index.findLast(([each]) => each <= offset)[1]).toString().length",
    ],
  ],
];
