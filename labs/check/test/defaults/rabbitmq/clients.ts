// The RabbitMQ clients and the columns of their tables. SAFE=1 applies the change, unless it is a separate program.

import type { Role } from '../../../../catalog/client-defaults/recorded-checks.ts';
import type { FaultKind } from '../../../service/faults/list.ts';
import type { Language } from '../../harness/programs.ts';
import { installed, pinned } from '../clients.ts';

interface Column {
  readonly title: string;
  readonly faults: readonly FaultKind[];
}

/** A check stops at its first violation, so each column is a separate check. */
export const COLUMNS: Readonly<Record<Role, readonly Column[]>> = {
  consumer: [
    { title: 'Crash', faults: ['kill-before'] },
    { title: 'Closed connection or channel', faults: ['connection-close', 'channel-close'] },
    { title: '`basic.cancel`', faults: ['cancel'] },
    { title: 'Poison message', faults: ['poison'] },
  ],
  producer: [
    { title: 'Not stored', faults: ['nack'] },
    { title: 'Unroutable', faults: ['unroutable'] },
    { title: 'Closed connection or channel', faults: ['connection-close', 'channel-close'] },
    { title: 'Broker restart', faults: ['broker-restart'] },
  ],
};

export interface RabbitmqClient {
  readonly name: string;
  readonly language: Language;
  readonly program: string;
  readonly safeProgram?: string;
  /** The pinned version. */
  readonly version: string;
}

export const RABBITMQ_CLIENTS: readonly RabbitmqClient[] = [
  {
    name: 'Spring AMQP',
    language: 'spring',
    program: 'springamqp.SpringAmqpClient',
    safeProgram: 'questions.rabbitmq.Shop',
    version: `Spring Boot ${pinned('rabbitmq/spring/pom.xml', 'spring-boot-starter-amqp')}`,
  },
  { name: 'pika', language: 'python', program: 'with_pika.py', version: pinned('python/requirements.txt', 'pika') },
  { name: 'amqplib', language: 'node', program: 'amqplib.mjs', version: installed('amqplib') },
  { name: 'amqp091-go', language: 'go', program: 'amqp091-go', version: pinned('go/go.mod', 'rabbitmq/amqp091-go ') },
];

export const LIMITS = ['--outage', '3s', '--stuck-timeout', '10s'];
