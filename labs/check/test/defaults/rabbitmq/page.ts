// Renders the RabbitMQ part of the manual page from the recorded checks.

import type { Role } from '../../../../catalog/client-defaults/recorded-checks.ts';
import { FAULTS } from '../../../service/faults/list.ts';
import { table } from '../table.ts';
import { COLUMNS, LIMITS } from './clients.ts';
import { NOTES } from './notes.ts';
import type { RabbitmqCheck, RabbitmqRow } from './recorded.ts';

/** Short names for the causes that `mqlab check` reports. Any other is shown by its id. */
const CAUSES: Readonly<Record<string, string>> = {
  'automatic-ack': 'automatic ack',
  'no-confirms': 'no confirms',
  'not-mandatory': 'not mandatory',
  'transient-queue': 'transient queue',
  'transient-message': 'transient message',
  'no-recovery': 'no recovery',
  'ignored-cancel': 'stays idle',
  'requeue-loop': 'requeue loop',
  'crash-loop': 'crash loop',
  poison: 'crash loop',
};

function cell({ kinds, verdict, violations, faults }: RabbitmqCheck): string {
  if (verdict === 'pass') return `Passes (${faults.tried})`;
  const found = violations.map(({ kind, fault, causeId, reproduced, attempts }) => {
    const under = kinds.length > 1 ? `, \`${fault.split('@')[0]}\`` : '';
    const times = reproduced ? `${reproduced} of ${attempts}` : 'seen once';
    return `**${kind[0]!.toUpperCase()}${kind.slice(1)}**: ${CAUSES[causeId] ?? `\`${causeId}\``}${under}, ${times}`;
  });
  return verdict === 'fail' ? found.join('; ') : 'Inconclusive';
}

function results(rows: readonly RabbitmqRow[], role: Role): string {
  const own = rows.filter((row) => row.role === role);
  const notes = own.map(({ client }) => `- **${client}.** ${NOTES[client]![role].defaults}`);
  return [
    table(
      ['Client', 'Version', ...COLUMNS[role].map(({ title }) => title)],
      own.map(({ client, version, defaults }) => [client, version, ...defaults.map(cell)]),
    ),
    notes.join('\n'),
    table(
      ['Client', 'Change', 'With the change'],
      own.map(({ client, withChange }) => [client, NOTES[client]![role].change, cell(withChange)]),
    ),
  ].join('\n\n');
}

function faultTable(): string {
  const columns = [...COLUMNS.consumer, ...COLUMNS.producer];
  const titles = new Map(columns.flatMap(({ title, faults }) => faults.map((kind) => [kind, title] as const)));
  return table(
    ['Column', '`--faults`', 'What happens'],
    [...titles].map(([kind, title]) => [title, `\`${kind}\``, FAULTS[kind].description]),
  );
}

export function renderRabbitmq(rows: readonly RabbitmqRow[]): string {
  const listed = (values: readonly string[]): string => [...new Set(values)].sort().join(', ');
  const brokers = listed(rows.flatMap((row) => [...row.defaults, row.withChange].map(({ broker }) => broker)));
  return `## RabbitMQ

The results were recorded on ${listed(rows.map(({ date }) => date))}, with one node of ${brokers}. Each program declares its queue.
amqp091-go has positional arguments and no defaults, so its programs follow RabbitMQ's "Hello World" tutorial.

A violation shows its cause, and how often it was reproduced. "Stuck" means that the program stopped making progress.
"Passes" gives the number of faults that were tried. mqlab restarts a program that exits, as a supervisor would.

### RabbitMQ consumers

The handler parses the message as JSON, makes one HTTP call, and does not catch errors.

${results(rows, 'consumer')}

To add the dead-letter queue, declare a durable queue \`orders.dlq\`. Declare the consumed queue with the arguments
\`x-dead-letter-exchange=""\` and \`x-dead-letter-routing-key=orders.dlq\`. Without them, a rejected message is dropped.
A dead letter does not count as lost, so monitor that queue and replay it.

### RabbitMQ publishers

An HTTP endpoint publishes one message per request. It acknowledges the request when the client's call has returned.

${results(rows, 'producer')}

### Method

Each cell is one run of \`mqlab check --expect at-least-once ${LIMITS.join(' ')}\`, with only the faults of
its column. A run stops at its first violation, so a program that is stuck may also lose messages.
"With the change" is one run with the faults of all columns.

${faultTable()}

- These are a few of the faults of a full check. A pass says nothing about the others.
- Duplicates are allowed. RabbitMQ has no idempotent publisher, so consumers must be idempotent with any client.
- Only the publishers' runs restart the broker. A consumer's queue must be durable too.
- The changed Spring AMQP program also uses quorum queues. It is the code of the study guide's question on RabbitMQ.
- The restart is a clean shutdown. Surviving the loss of a node takes a quorum queue on three nodes.`;
}
