/** Measures the time to the first acknowledged record, with 1,000 partitions and after a clean shutdown. */

import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { measureRounds } from '../../../common/measure/rounds.ts';
import { Session, type System } from '../../compare/session.ts';
import { firstAcknowledgedMs, rehearseStart } from '../../compare/start-up.ts';
import type { PeerTopic } from '../../peers/peer.ts';
import { START_WITH_PARTITIONS } from '../goals.ts';
import { only, type Part } from '../part.ts';

const GROUP = 'Startup and idle';
const TOPICS = 125;
const PARTITIONS = 8;

interface Folder {
  readonly system: System;
  readonly dataDir: string;
  readonly topic: PeerTopic;
}

export const startWithPartitions: Part = {
  name: 'start-with-partitions',
  isOptional: true,
  about: 'Startup with 1,000 partitions',
  async run({ systems, pairs, recorder, failures, progress }) {
    const folders: Folder[] = [];
    const dirs: string[] = [];
    try {
      for (const system of only(systems, 'mqlab', 'kafka')) {
        progress(`${START_WITH_PARTITIONS}: ${system.peer.name}, creating partitions`);
        const dataDir = scratchDirectory(`bench-${system.peer.name}`);
        dirs.push(dataDir);
        const session = await Session.open(system, false, dataDir);
        try {
          const made = await session.newTopics(TOPICS, PARTITIONS);
          for (const topic of [made[0]!, made.at(-1)!]) await session.produceOne(topic);
          folders.push({ system, dataDir, topic: made.at(-1)! });
        } finally {
          await session.close(true);
        }
      }
      await measureRounds(folders, { rounds: pairs }, async ({ system, dataDir, topic }, { index, label }) => {
        progress(`${START_WITH_PARTITIONS}: ${system.peer.name}, ${label}`);
        await rehearseStart(system, dataDir);
        const session = await Session.open(system, false, dataDir);
        try {
          const ms = await firstAcknowledgedMs(session, topic);
          recorder.add(GROUP, START_WITH_PARTITIONS, 'start to first acknowledged produce', system, index, ms);
        } finally {
          await session.close(true);
        }
      });
    } catch (error) {
      failures.push(`${START_WITH_PARTITIONS}: ${(error as Error).message}`);
    } finally {
      for (const dir of dirs) removeScratch(dir);
    }
  },
};
