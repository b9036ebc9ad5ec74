// The worker of each framework, as its tutorial writes it. The table of defaults and the corpus both check these.
import type { Language } from '../../harness/programs.ts';
import { pinned } from '../clients.ts';

export interface Worker {
  readonly name: string;
  readonly broker: 'Kafka' | 'RabbitMQ';
  readonly version: string;
  readonly language: Language;
  readonly command: string;
  readonly task?: string;
  /** What SAFE=1 applies, in Markdown. */
  readonly change: string;
}

const python = (name: string): Pick<Worker, 'language' | 'version'> => ({
  language: 'workers',
  version: pinned('workers/requirements.txt', name),
});
const nest = {
  name: 'NestJS',
  language: 'node',
  version: pinned('../../../../package.json', '"@nestjs/microservices"'),
} as const;

export const WORKERS = {
  celery: {
    name: 'Celery',
    broker: 'RabbitMQ',
    ...python('celery'),
    command: 'celery -A with_celery worker --concurrency 2',
    task: 'with_celery.charge',
    change:
      'Set `task_acks_late`, `task_reject_on_worker_lost` and `confirm_publish`. Retry transient errors with `autoretry_for`, and requeue a task whose retry cannot be published.',
  },
  dramatiq: {
    name: 'Dramatiq',
    broker: 'RabbitMQ',
    ...python('dramatiq'),
    command: 'dramatiq with_dramatiq --processes 2',
    task: 'charge',
    change: 'Set `confirm_delivery=True` and `max_retries=0`, and replay the `.XQ` queue.',
  },
  faststreamRabbitmq: {
    name: 'FastStream',
    broker: 'RabbitMQ',
    ...python('faststream'),
    command: 'faststream run with_faststream_rabbit:app',
    change: 'Set `ack_policy=AckPolicy.NACK_ON_ERROR`, and reject bad messages in a middleware.',
  },
  faststreamKafka: {
    name: 'FastStream',
    broker: 'Kafka',
    ...python('faststream'),
    command: 'faststream run with_faststream_kafka:app',
    change:
      'Set `group_id`, `auto_offset_reset="earliest"` and `ack_policy=AckPolicy.NACK_ON_ERROR`, and reject bad records in a middleware.',
  },
  nestRabbitmq: {
    ...nest,
    broker: 'RabbitMQ',
    command: 'nestjs-rabbitmq.mjs',
    task: 'order_created',
    change:
      'Set `noAck: false` and `durable: true`, and call `ack()` or `nack()` after the work. Exit when the consumer is cancelled or its channel fails.',
  },
  nestKafka: {
    ...nest,
    broker: 'Kafka',
    command: 'nestjs-kafka.mjs',
    task: 'orders',
    change: 'Set `subscribe: { fromBeginning: true }`.',
  },
} satisfies Record<string, Worker>;

/** For a check with an empty PostgreSQL database in DATABASE_URL. */
export function flagsOf({ task }: Worker): string[] {
  const seed = 'psql "$DATABASE_URL" -c "CREATE TABLE IF NOT EXISTS orders (id text PRIMARY KEY)"';
  return [...(task === undefined ? [] : ['--task', task]), '--seed', seed];
}
