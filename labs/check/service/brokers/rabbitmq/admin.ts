/** mqlab's own connection to RabbitMQ. It connects again when needed, and runs one operation at a time. */

import { type ChannelModel, type ConfirmChannel, connect, type GetMessage, type Options } from 'amqplib';
import type { Clock } from '../../clock.ts';
import { CALL_MS_MAX, CONNECT_MS_MAX } from '../../timing.ts';
import type { AmqpAddress } from './address.ts';
import { explainConnection } from './address.ts';
import { REPLY } from './replies.ts';

export interface Outgoing {
  readonly exchange: string;
  readonly routingKey: string;
  readonly body: Buffer;
  readonly options: Options.Publish;
}

interface QueueState {
  readonly messageCount: number;
  readonly consumerCount: number;
}

export type Dial = (options: Options.Connect, socketOptions: object) => Promise<ChannelModel>;

const HEARTBEAT_SECONDS = 60;

export class Admin {
  /** Such as `3.10.8`. */
  version = '';
  readonly #address: AmqpAddress;
  readonly #clock: Clock;
  readonly #dial: Dial;
  #connection: ChannelModel | undefined;
  #channel: ConfirmChannel | undefined;
  #last: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  constructor(address: AmqpAddress, clock: Clock, dial: Dial = connect) {
    this.#dial = dial;
    this.#clock = clock;
    this.#address = address;
  }

  /** False if the version is unknown. */
  isBefore(major: number, minor: number): boolean {
    const [, ownMajor, ownMinor] = /^(\d+)\.(\d+)/.exec(this.version) ?? [];
    return (Number(ownMajor) - major || Number(ownMinor) - minor) < 0;
  }

  /** @param shown The server that an error names. @throws CheckSetupError */
  async connect(shown = this.#address): Promise<void> {
    await this.run(async () => {}).catch(async (error) => Promise.reject(await explainConnection(shown, error)));
  }

  /** @param msMax After this time, as when a resource alarm blocks the connection, it fails. */
  run<T>(work: (channel: ConfirmChannel) => Promise<T>, msMax = CALL_MS_MAX): Promise<T> {
    const attempt = async (): Promise<T> => {
      let cancel = (): void => {};
      const late = new Promise<never>((_, reject) => {
        cancel = this.#clock.after(msMax, () => {
          this.disconnect();
          reject(new Error(`RabbitMQ did not respond within ${msMax / 1000} s. It may have a memory or disk alarm`));
        });
      });
      return Promise.race([this.#open().then(work), late]).finally(() => cancel());
    };
    const result = this.#last.then(attempt);
    this.#last = result.catch(() => {});
    return result;
  }

  /** `locked` is an exclusive queue of another connection. */
  stateOf(queue: string): Promise<QueueState | 'missing' | 'locked'> {
    return this.run((channel) => channel.checkQueue(queue)).catch((error) => {
      if (error.code !== REPLY.notFound && error.code !== REPLY.resourceLocked) throw error;
      return error.code === REPLY.notFound ? 'missing' : 'locked';
    });
  }

  hasExchange(name: string): Promise<boolean> {
    return this.run((channel) => channel.checkExchange(name)).then(
      () => true,
      (error) => (error.code === REPLY.notFound ? false : Promise.reject(error)),
    );
  }

  /** Resolves when RabbitMQ has confirmed or rejected each message. Returns whether it has accepted them. */
  publish(messages: readonly Outgoing[]): Promise<boolean[]> {
    const send = (channel: ConfirmChannel, { exchange, routingKey, body, options }: Outgoing): Promise<boolean> =>
      new Promise((resolve, reject) =>
        channel.publish(exchange, routingKey, body, options, (error) =>
          !error || /nacked/.test(error.message) ? resolve(!error) : reject(error),
        ),
      );
    return this.run((channel) => Promise.all(messages.map((each) => send(channel, each))), 4 * CALL_MS_MAX);
  }

  /** Reads a queue from its head until `visit` stops, and puts the messages back. */
  async browse(queue: string, visit: (message: GetMessage) => 'continue' | 'stop'): Promise<void> {
    await this.run(async (channel) => {
      try {
        for (let message = await channel.get(queue); message !== false; message = await channel.get(queue))
          if (visit(message) === 'stop') break;
        await channel.close();
      } catch (error) {
        const { code } = error as { code?: number };
        if (code !== REPLY.notFound && code !== REPLY.resourceLocked) throw error;
      }
    }, 8 * CALL_MS_MAX);
  }

  /** The next operation connects again. */
  disconnect(): void {
    void this.#connection?.close().catch(() => {});
    [this.#connection, this.#channel] = [undefined, undefined];
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#last;
    await this.#connection?.close().catch(() => {});
  }

  async #open(): Promise<ConfirmChannel> {
    if (this.#channel !== undefined) return this.#channel;
    if (this.#isClosed) throw new Error('The check was interrupted');
    this.#connection ??= await this.#connect();
    const channel = await this.#connection.createConfirmChannel();
    channel.on('error', () => {}).on('close', () => this.#channel === channel && (this.#channel = undefined));
    this.#channel = channel;
    return channel;
  }

  async #connect(): Promise<ChannelModel> {
    const { host: hostname, port, username, password, vhost } = this.#address;
    const connection = await this.#dial(
      { hostname, port, username, password, vhost: encodeURIComponent(vhost), heartbeat: HEARTBEAT_SECONDS },
      { timeout: CONNECT_MS_MAX, noDelay: true, clientProperties: { connection_name: 'mqlab check' } },
    );
    connection.on('error', () => {}).on('close', () => this.#connection === connection && this.disconnect());
    this.version = String(connection.connection.serverProperties.version);
    return connection;
  }
}
