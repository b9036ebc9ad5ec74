/** A broker with a topic of the user's. After each test, it must have only that topic, and no group. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import { CLIENT_ID } from '../../engine/generator.ts';
import { mqlabBroker } from '../../internal/peers/mqlab/mqlab.ts';
import type { RunningPeer } from '../../internal/peers/peer.ts';
import { directory } from './command.ts';

const USERS_TOPIC = 'mqlab-orders';

export let broker: RunningPeer;
export let admin: Admin;

export function setQuotas(quotas: Readonly<Record<string, number | null>>): Promise<void> {
  return admin.alterClientQuotas([{ type: 'client-id', name: CLIENT_ID }], quotas);
}

export function useUsersBroker(): void {
  beforeAll(async () => {
    const dataDir = join(directory, 'broker');
    mkdirSync(dataDir);
    broker = await mqlabBroker.start({ dataDir, flushBeforeAck: false });
    admin = new Admin(realPorts(), { 'bootstrap.servers': broker.address });
    await admin.createTopics([{ name: USERS_TOPIC, partitions: 1, replicationFactor: 1 }]);
  });
  afterAll(async () => {
    await admin.close();
    await broker.stop();
  });
  afterEach(async () => {
    await setQuotas({ producer_byte_rate: null, consumer_byte_rate: null });
    expect([await admin.listTopics(), await admin.listGroups()]).toEqual([[USERS_TOPIC], []]);
  });
}
