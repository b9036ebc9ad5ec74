import { expect, test } from 'vitest';
import type { ClusterImage } from '../../controller/image.ts';
import type { TopicToCreate } from '../../controller/topic-decisions.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { brokerConfig } from '../config/testing.ts';
import { TopicCreation } from './topic-creation.ts';

const FACTORS_OF_2 = {
  'offsets.topic.replication.factor': '2',
  'transaction.state.log.replication.factor': '2',
  'share.coordinator.state.topic.replication.factor': '2',
};

function open(settings: Readonly<Record<string, string>>) {
  const topics = new Map<string, unknown>();
  const image = { topics, brokers: new Map([[1, {}]]) } as unknown as ClusterImage;
  const asked: TopicToCreate[] = [];
  const controller = { answers: () => Promise.resolve(), isHere: true, refusal: null as string | null };
  const told: string[] = [];
  const creation = new TopicCreation(
    image,
    {
      async createTopics(wanted) {
        asked.push(...wanted);
        await controller.answers();
        const { refusal } = controller;
        if (refusal !== null) {
          const refused = { errorCode: ErrorCode.INVALID_REPLICATION_FACTOR, errorMessage: refusal };
          return wanted.map(({ name }) => ({ name, ...refused }) as never);
        }
        if (controller.isHere) for (const { name } of wanted) topics.set(name, {});
        return wanted.map(({ name }) => ({ name, errorCode: ErrorCode.NONE }) as never);
      },
    },
    brokerConfig(settings),
    (message) => void told.push(message),
  );
  return { creation, asked, controller, topics, told };
}

const minInSync = ({ configs }: TopicToCreate) => configs.find(({ name }) => name === 'min.insync.replicas')?.value;

const VOTERS = {
  'controller.quorum.voters': '1@a:9093,2@b:9093',
  listeners: 'PLAINTEXT://a:9092,CONTROLLER://a:9093',
};

test.each([
  ['a node alone, with the defaults', {}, 1, '1'],
  ['a node alone that was told to have two', FACTORS_OF_2, 2, '2'],
  ['one of several, whoever is there yet', VOTERS, 3, '2'],
  ['one of several that was told to have two', { ...VOTERS, ...FACTORS_OF_2 }, 2, '2'],
])(
  'internal topics have as many replicas as they should, or are not made: %s',
  async (_, settings, replicas, inSync) => {
    const { creation, asked } = open(settings);
    await Promise.all([
      creation.ensureOffsetsTopic(),
      creation.ensureTransactionTopic(),
      creation.ensureShareStateTopic(),
    ]);
    expect(asked.map(({ replicationFactor }) => replicationFactor)).toEqual([replicas, replicas, replicas]);
    expect(asked.map(minInSync)).toEqual([undefined, inSync, inSync]);
  },
);

test('why an internal topic cannot be made is told once', async () => {
  const { creation, controller, told } = open(VOTERS);
  controller.refusal = 'replication factor 3, and 1 broker is registered';
  for (let i = 0; i < 3; i++) expect(await creation.ensureOffsetsTopic()).toBe(false);
  expect(told).toEqual([`failed to create topic __consumer_offsets: ${controller.refusal}`]);
  controller.refusal = null;
  expect(await creation.ensureOffsetsTopic()).toBe(true);
});

test('many who need a topic ask for it once; one that is not known here yet does not exist; a controller that is away is no failure', async () => {
  const { creation, asked, controller, topics } = open({});
  controller.isHere = false;
  const all = await Promise.all([creation.ensureOffsetsTopic(), creation.ensureOffsetsTopic()]);
  expect([all, asked.length]).toEqual([[false, false], 1]);
  controller.answers = () => Promise.reject(new Error('no controller'));
  expect(await creation.ensureOffsetsTopic()).toBe(false);
  topics.set('__consumer_offsets', {});
  expect(await creation.ensureOffsetsTopic()).toBe(true);
  expect(asked).toHaveLength(2);
});
