/**
 * Three third-party clients behind one interface. Each has an idempotent producer, a producer without idempotence, and
 * a consumer that polls continuously. `name` is the topic, the group and the client ID of the idempotent producer.
 */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { QUICK_JVM } from '@mqlab/bench/common/toolchains/jvm.ts';
import { sharedClasses } from '@mqlab/bench/internal/peers/kafka/classpath.ts';
import kafkajs from 'kafkajs';
import { kafkaClasspath } from '../foreign/java.ts';
import { interpreter } from '../foreign/python.ts';

/** A send results in the record's offset. `commit` commits offset 1, and results in `ok` or the error. */
type Command = 'send' | 'send-plain' | 'commit';

interface Client extends AsyncDisposable {
  /** `assigned`, `revoked`, `lost` and `record OFFSET`, in order. */
  readonly events: readonly string[];
  run(command: Command): Promise<string>;
}

export async function javaClient(servers: string, name: string): Promise<Client> {
  const { classpath } = kafkaClasspath() as { classpath: string };
  return spawned('java', [...QUICK_JVM, ...sharedClasses(), '-cp', classpath, 'FaultClient', servers, name]);
}

export async function librdkafkaClient(servers: string, name: string): Promise<Client> {
  const script = fileURLToPath(new URL('../foreign/python/fault_client.py', import.meta.url));
  return spawned(interpreter, ['-B', '-u', script, servers, name]);
}

function spawned(program: string, args: readonly string[]): Client {
  const child = spawn(program, args);
  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);
  const events: string[] = [];
  let stderr = '';
  let settle: (result: string) => void = () => {};
  child.stderr.on('data', (chunk) => (stderr = (stderr + chunk).slice(-2000)));
  child.once('close', () => settle(`exited: ${stderr}`));
  createInterface({ input: child.stdout }).on('line', (line) => {
    if (line.startsWith('result ')) settle(line.slice('result '.length));
    else if (/^(assigned|revoked|lost|record \d+)$/.test(line)) events.push(line);
  });
  return {
    events,
    run: (command) =>
      new Promise((resolve) => {
        settle = resolve;
        child.stdin.write(`${command}\n`);
      }),
    [Symbol.asyncDispose]: async () => kill(),
  };
}

export async function kafkajsClient(servers: string, name: string): Promise<Client> {
  const kafka = (clientId: string) =>
    new kafkajs.Kafka({ clientId, brokers: servers.split(','), logLevel: kafkajs.logLevel.NOTHING });
  const createPartitioner = kafkajs.Partitioners.DefaultPartitioner;
  const producers = {
    send: kafka(name).producer({ createPartitioner, idempotent: true }),
    'send-plain': kafka(`${name}-plain`).producer({ createPartitioner }),
  };
  const consumer = kafka(`${name}-consumer`).consumer({ groupId: name, heartbeatInterval: 200, maxWaitTimeInMs: 100 });
  const all = [consumer, ...Object.values(producers)];
  const events: string[] = [];
  consumer.on(consumer.events.GROUP_JOIN, () => void events.push('assigned'));
  await Promise.all(all.map((each) => each.connect()));
  await consumer.subscribe({ topic: name, fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    eachMessage: async ({ message }) => void events.push(`record ${message.offset}`),
  });
  const execute = async (command: Command): Promise<string> => {
    if (command === 'commit')
      return consumer.commitOffsets([{ topic: name, partition: 0, offset: '1' }]).then(() => 'ok');
    const [sent] = await producers[command].send({ topic: name, messages: [{ value: 'x' }] });
    return sent!.baseOffset!;
  };
  return {
    events,
    run: (command) => execute(command).catch(String),
    [Symbol.asyncDispose]: async () => void (await Promise.all(all.map((each) => each.disconnect()))),
  };
}
