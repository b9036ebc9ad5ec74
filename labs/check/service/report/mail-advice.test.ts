import { expect, test } from 'vitest';
import type { Sighting } from '../judge/sightings.ts';
import { mailFixOf } from './mail-advice.ts';

const MAIL = { name: 'smtp', perMessage: '+1 mail' };
const ROWS = { name: 'mails', perMessage: '+1 row' };
const LISTED = { name: 'effects', perMessage: '+1 line' };

test.for([
  [[MAIL], 'smtp', 'the choice'],
  [[MAIL, ROWS], 'smtp', 'both'],
  [[ROWS], 'smtp', 'the usual fix'],
  [[LISTED], 'CATCHER', 'the choice'],
  [[LISTED], 'smtp', 'the usual fix'],
] as const)('a duplicate in %j, with a repeated mail to %s, gets %s', ([effects, to, expected]) => {
  const sent = { type: 'request', to, ids: ['order-1'], label: 'MAIL to ann@x' };
  const history = [sent, sent, { type: 'read', effects }];
  const sighting = { id: 'order-1', history, findings: effects.map(({ name }) => ({ effect: name })) };
  for (const lang of ['en', 'zh'] as const) {
    const fix = mailFixOf(sighting as unknown as Sighting, 'redelivered', 'USUAL', lang) ?? 'USUAL';
    expect(fix.includes(`--expect ${effects[0].name}=at-most-once`)).toBe(expected !== 'the usual fix');
    expect(fix.includes('USUAL')).toBe(expected !== 'the choice');
  }
});
