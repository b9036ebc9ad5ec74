/**
 * The lab `replication` (C40 to C47): how the brokers of a cluster keep agreement, and what it costs when one of them dies.
 *
 * Invariant: what must always hold is watched after every step of every simulated run, and tried by random search; what is a number or an order is measured.
 */
import type { ClientSettings } from '@mqlab/reports/run-data.ts';
import { clientVersion, usedClient } from '../../kit/drivers/versions.ts';
import type { Lab } from '../../kit/lab.ts';
import { CAREFUL } from './cluster-settings.ts';
import { SCENARIOS } from './scenarios.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

const CLIENTS: readonly ClientSettings[] = [
  usedClient('mqlab', {
    acks: 'all, the default since Kafka 3.0; 1, the default before, where the scenario says so',
    'enable.idempotence': 'true, the default since Kafka 3.0; false, the default before, where the scenario says so',
    'linger.ms': '0',
    'everything else': 'the default of the client',
  }),
  { name: 'brokers', version: clientVersion('mqlab'), settings: CAREFUL },
];

export const lab: Lab = {
  name: 'replication',
  title: 'How a cluster keeps agreement',
  question: 'How do the brokers of a cluster keep agreement, and what happens when one of them dies?',
  claims: ['C40', 'C41', 'C42', 'C43', 'C44', 'C45', 'C46', 'C47'],
  scenarios: SCENARIOS,
  conclusions: [
    {
      claim: 'C43',
      verdict: 'conditional',
      scope:
        'replicas agree under every schedule tried; they cut by leader epoch since 0.11, not by watermark; with acks=1 acknowledged records are cut off, without idempotence a retry stands twice, and both are consistent',
    },
    {
      claim: 'C47',
      verdict: 'confirmed',
      scope:
        'three controllers: with one lost everything goes on after an election; with two lost writes and reads go on, and nobody is elected, no topic is made, no replica leaves or joins the ISR',
    },
  ],
  measuredClaims: MEASURED_CLAIMS,
  text: { en: new URL('./text.en.md', import.meta.url) },
  // Loaded when they are taken: a worker of a campaign needs none of it.
  figures: async (context) => (await import('./figures/figures.ts')).replicationFigures(context),
  clients: CLIENTS,
  limits: [
    'Up to five nodes. Sessions, lag and elections are shorter than any that production would choose, and stand in the same order; the outages are given for the default session too.',
    'What nodes hold (log ends, watermarks) can be looked at in the simulator alone; on real processes the same code runs, and is asked over the wire.',
    'Time in the simulator is virtual: outages there say what the protocol takes, not what this machine takes.',
    'Loss that is legal is kept out of the campaign: unclean elections, and power cut of every in-sync replica before anything is flushed. They are the question of the lab acks.',
    'ZooKeeper is not here to be compared with: Kafka 4 has none.',
  ],
};
