import { called } from '@mqlab/core/cli/kit/called.ts';

/** The text that `mqlab` prints without arguments. */
export function intro(): string {
  const first: readonly (readonly [command: string, what: string])[] = [
    ['check --example', 'Find the message that a buggy service loses'],
    ['lab run dedup', 'Reproduce a duplicate message and test the fixes'],
    ['exercise list', 'Fix a broken service, and have it graded'],
    ['course --help', 'Build your own message queue in nine stages'],
    ['report serve', 'Open the study guide and the lab reports'],
    ['broker', 'Start a Kafka-compatible broker on port 9092'],
  ];
  const width = Math.max(...first.map(([command]) => command.length));
  return [
    'mqlab is a message-queue workbench. Reproduce lost and duplicated messages,',
    'size a Kafka cluster, and study for an interview or a design review.',
    '',
    ...first.map(([command, what]) => `  ${called(command.padEnd(width))}   ${what}`),
    '',
    `All commands: ${called('--help')}`,
  ].join('\n');
}
