/** A graceful shutdown. It is judged apart from a crash: the service may finish its work after the signal. */
import { platformLacks } from '@mqlab/core/ports/real/platform.ts';
import { HANDLER_SILENCE_MS } from '../timing.ts';
import type { FaultDefinition } from './plugin.ts';
import { FULL_SIZE } from './profile.ts';
import { awaitExit, during, withTraffic } from './steps.ts';

function shutdown(signal: 'SIGTERM' | 'SIGINT'): FaultDefinition {
  return {
    description: `${signal} in the middle of a batch.`,
    queueDescription: `${signal} while messages are being processed.`,
    title: `a shutdown by ${signal}`,
    titleZh: `收到 ${signal}`,
    phase: 'restart',
    cost: 4,
    points: ({ midBatch, acknowledged }) => (signal === 'SIGTERM' ? [...midBatch, ...acknowledged] : midBatch),
    whyImpossible: () => platformLacks('sigterm'),

    inject: (moment) => async (release) => {
      const { rig, feed, size, request } = moment;
      const { instance } = moment.call;
      rig.conversation.noteFault(instance.name, signal, { type: 'signaled', signal, when: during(moment) });
      instance.signal(signal);
      const pending = async (): Promise<void> => void (await rig.until(() => !instance.isAlive, HANDLER_SILENCE_MS));
      // Messages that arrive during the shutdown may be fetched and left behind.
      if (request !== 'none') await (feed.source.isLog && size >= FULL_SIZE ? withTraffic(moment, pending) : pending());
      release();
      await awaitExit(moment, instance);
    },
  };
}

export const sigterm: FaultDefinition = {
  ...shutdown('SIGTERM'),
  picks: { rank: 140, count: -1 },
  step: {
    code: 12,
    family: 'instance',
    start: ({ onInstance, shutDown }) => onInstance((instance, stage) => void shutDown(instance, stage)),
  },
};

export const sigint = shutdown('SIGINT');
