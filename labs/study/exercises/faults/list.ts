/** The faults that produce the worst cases of the tickets. Each is a plug-in of `mqlab check`, which judges its runs. */
import { ADDED_FAULTS } from '../../../check/service/faults/list.ts';
import type { FaultPlugin } from '../../../check/service/faults/plugin.ts';
import type { TicketFault } from '../catalog.ts';
import { badMessage } from './bad-message.ts';
import { badRecord } from './bad-record.ts';
import { closedConnection } from './closed-connection.ts';
import { concurrency } from './concurrency.ts';
import { deadline } from './deadline.ts';
import { failingCall } from './failing-call.ts';
import { noBinding, notStored } from './failing-publish.ts';
import { firstBatch } from './first-batch.ts';
import { killInTransaction } from './kill-in-transaction.ts';
import { killPending } from './kill-pending.ts';
import { overlappingPublishes } from './overlapping-publishes.ts';
import { publishedTwice } from './published-twice.ts';
import { rebalance } from './rebalance.ts';
import { rejectedWrite } from './rejected-write.ts';
import { saleExpiry } from './sale-expiry.ts';
import { saleDatabaseOutage, saleKafkaOutage, saleRedisOutage } from './sale-outages.ts';
import { saleRace } from './sale-race.ts';
import { saleKill, saleLostResponse } from './sale-steps.ts';
import { slowBacklog } from './slow-backlog.ts';

/** Within a phase, a check tries them in this order. */
const TICKET_FAULTS: Readonly<Record<TicketFault, FaultPlugin>> = {
  deadline,
  'closed-connection': closedConnection,
  concurrency,
  rebalance,
  'slow-backlog': slowBacklog,
  'bad-record': badRecord,
  'first-batch': firstBatch,
  'kill-pending': killPending,
  'bad-message': badMessage,
  'published-twice': publishedTwice,
  'kill-in-transaction': killInTransaction,
  'failing-call': failingCall,
  'rejected-write': rejectedWrite,
  'not-stored': notStored,
  'no-binding': noBinding,
  'sale-expiry': saleExpiry,
  'sale-race': saleRace,
  'sale-lost-response': saleLostResponse,
  'sale-kill': saleKill,
  'sale-kafka-outage': saleKafkaOutage,
  'sale-redis-outage': saleRedisOutage,
  'sale-database-outage': saleDatabaseOutage,
  'overlapping-publishes': overlappingPublishes,
};

export function addTicketFaults(): void {
  for (const [kind, plugin] of Object.entries(TICKET_FAULTS)) ADDED_FAULTS.set(kind, plugin);
}
