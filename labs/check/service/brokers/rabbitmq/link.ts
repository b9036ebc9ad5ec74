/**
 * One connection of the service, and the connection to RabbitMQ behind it.
 *
 * Invariants:
 * - Requests go out in order, so one that is held delays all behind it, as on a network. Heartbeats pass.
 * - The service logs in with any credentials and any virtual host. It never gets those of the server.
 * - The connection to RabbitMQ ends with the closing handshake, so RabbitMQ has processed whatever was forwarded.
 */

import type { Socket } from '../../network.ts';
import { CONNECT_MS_MAX, HANDLER_SILENCE_MS, TICK_MS } from '../../timing.ts';
import { refusalOf } from './address.ts';
import type { Client } from './channel.ts';
import { type Table, tableOf } from './fields.ts';
import { type Command, CommandReader, MESSAGE_BYTES_MAX, methodFrame, PROTOCOL_HEADER, sizeOf } from './frames.ts';
import type { Known, Method } from './methods.ts';
import { Refusal, reasonOf } from './refusal.ts';
import { FORCED, REPLY } from './replies.ts';
import { Session } from './session.ts';
import { restoreUserId, userOf } from './user-id.ts';

export class Link {
  /** Resolves when RabbitMQ has closed its side. */
  readonly ended: Promise<void>;
  readonly sessions = new Map<number, Session>();
  /** The negotiated heartbeat timeout, or 0. */
  heartbeatMs = 0;
  /** When the service last sent anything. */
  heardAtMs = 0;
  /** When mqlab cut it without a word, which a client may notice only by its heartbeat. */
  resetAtMs: number | undefined;
  readonly #parts: Client;
  readonly #client: Socket;
  readonly #server: Socket;
  readonly #waiting: Command[] = [];
  readonly #exclusiveQueues = new Set<string>();
  #waitingBytes = 0;
  #capabilities: Table = {};
  #user: string | undefined;
  #isPumping = false;
  #hasClientLeft = false;
  #hasOpened = false;
  #isClosing = false;
  /** RabbitMQ has responded to `connection.close`, and waits for the socket to close. */
  #hasClosed = false;
  /** The service gets nothing further. */
  #isCut = false;
  /** The instance has ended, and RabbitMQ is not to notice yet. */
  #isHalfOpen = false;

  constructor(client: Socket, parts: Client) {
    this.#parts = parts;
    this.#client = client;
    this.#server = parts.host.network.connect(parts.host.address);
    const [requests, responses] = [new CommandReader(), new CommandReader()];
    let header: Buffer | undefined = Buffer.alloc(0);
    client.on('data', (chunk: Buffer) =>
      this.#guarded(() => {
        let bytes = chunk;
        this.heardAtMs = parts.conversation.now();
        if (header !== undefined) {
          header = Buffer.concat([header, chunk]);
          if (header.length < PROTOCOL_HEADER.length) return;
          const refusal = refusalOf(header.subarray(0, PROTOCOL_HEADER.length));
          if (refusal !== undefined) return this.#onOtherProtocol(refusal);
          this.#server.write(PROTOCOL_HEADER);
          [bytes, header] = [header.subarray(PROTOCOL_HEADER.length), undefined];
        }
        if (!this.#isCut && !this.#isHalfOpen) for (const command of requests.read(bytes)) this.#enqueue(command);
      }),
    );
    this.#server.on('data', (chunk: Buffer) =>
      this.#guarded(() => {
        for (const command of responses.read(chunk)) this.#fromServer(restoreUserId(command));
      }),
    );
    for (const socket of [client, this.#server]) socket.on('error', () => {}).on('drain', () => this.#regulate());
    client.on('close', () => {
      this.#hasClientLeft = true;
      if (!this.#isPumping) this.reset();
    });
    this.ended = new Promise((resolve) => this.#server.on('close', () => resolve(this.#onServerClose())));
  }

  /** Whether RabbitMQ requeues deliveries if the service misses its heartbeats. Control traffic does not count. */
  get needsHeartbeats(): boolean {
    const queues = [...this.sessions.values()].flatMap(({ consumer }) => consumer.queues);
    return this.heartbeatMs > 0 && !this.#isCut && queues.some((queue) => !this.#parts.host.isControl(queue));
  }

  /** Cuts the connection, as a network failure does. Requests that are held never arrive. */
  reset(): void {
    this.#isHalfOpen = this.#parts.instance.keepSession !== undefined;
    if (this.#isHalfOpen) return void this.#waiting.splice(0);
    if (!this.#client.destroyed && !this.#isCut) {
      if (!this.#isClosing) this.resetAtMs = this.#parts.conversation.now();
      this.#client.resetAndDestroy();
    }
    this.#cut();
  }

  /** Closes the connection as RabbitMQ does when a node shuts down. */
  force(): void {
    if (!this.#hasOpened || this.#isCut) return this.reset();
    this.#toClient([methodFrame(0, closeOf(REPLY.connectionForced, FORCED))]);
    this.#cut();
    this.#parts.conversation.clock.after(HANDLER_SILENCE_MS / 4, () => this.#client.end());
  }

  /** Only tells the service. The fault holds its messages. */
  setBlocked(isBlocked: boolean): void {
    const method: Known = isBlocked
      ? { name: 'connection.blocked', reason: 'low on memory' }
      : { name: 'connection.unblocked' };
    if (this.#capabilities['connection.blocked'] === true) this.#toClient([methodFrame(0, method)]);
  }

  #cut(): void {
    if (this.#isCut) return;
    this.#isCut = true;
    this.#waiting.length = 0;
    this.#closeSessions();
    if (!this.#hasOpened || this.#hasClosed) this.#server.destroy();
    else if (!this.#isClosing) this.#server.write(methodFrame(0, closeOf(REPLY.success, 'Goodbye')));
    this.#server.resume();
    this.#client.resume();
    this.#parts.conversation.clock.after(CONNECT_MS_MAX, () => this.#server.destroy());
  }

  #closeSessions(): void {
    for (const session of this.sessions.values()) session.close();
    for (const queue of this.#exclusiveQueues) this.#parts.host.queues.deleteQueue(queue);
    this.#exclusiveQueues.clear();
  }

  #onServerClose(): void {
    const { conversation, instance } = this.#parts;
    const isSilent = this.needsHeartbeats && conversation.now() - this.heardAtMs > this.heartbeatMs;
    if (isSilent && !this.#isClosing) instance.silencedAtMs = conversation.now();
    if (!this.#isCut) this.#client.end();
    this.#cut();
  }

  #guarded(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#onFailure(error);
    }
  }

  /** Any program can reach the port. Only the service's own mistake ends the check. */
  #onOtherProtocol(refusal: string): void {
    const { host, conversation } = this.#parts;
    if (conversation.strays.originOf(this.#client) === 'own') throw new Refusal(refusal);
    host.otherProtocol = refusal;
    this.#client.destroy();
  }

  #onFailure(error: unknown): void {
    this.#parts.host.rejection ??= reasonOf(error);
    this.reset();
  }

  #enqueue(command: Command): void {
    if (command.method === undefined) return this.#toServer(command.frames);
    this.#waiting.push(command);
    this.#waitingBytes += sizeOf(command.frames);
    this.#regulate();
    if (!this.#isPumping) void this.#pump().catch((error: unknown) => this.#onFailure(error));
  }

  async #pump(): Promise<void> {
    this.#isPumping = true;
    for (let command = this.#waiting.shift(); command !== undefined; command = this.#waiting.shift()) {
      this.#waitingBytes -= sizeOf(command.frames);
      if (!(await this.#fromClient(command, command.method!))) this.reset();
      this.#regulate();
    }
    this.#isPumping = false;
    if (this.#hasClientLeft) this.reset();
  }

  /** Stops reading from a side whose bytes pile up. */
  #regulate(): void {
    if (this.#isCut) return;
    this.#client[this.#waitingBytes + this.#server.writableLength > MESSAGE_BYTES_MAX ? 'pause' : 'resume']();
    this.#server[this.#client.writableLength > MESSAGE_BYTES_MAX ? 'pause' : 'resume']();
  }

  async #fromClient(command: Command, method: Method): Promise<boolean> {
    const { host, conversation, instance } = this.#parts;
    const { apis, clientNames } = conversation.traits;
    if (apis.size < apis.add(method.name).size) instance.signAtMs = conversation.now();
    if (method.name === 'channel.open') this.#openSession(command.channel);
    const session = this.sessions.get(command.channel);
    if (session !== undefined) return session.fromClient(command, method);
    const { username, password, vhost } = host.address;
    let changed: Known | undefined;
    if (method.name === 'connection.start-ok') {
      const { product, version, platform, connection_name: name, capabilities } = tableOf(method.table);
      this.#capabilities = (capabilities ?? {}) as Table;
      this.#user = userOf(method);
      if (clientNames.size < 20) clientNames.add(['amqp', product, version, platform, name].join('\t'));
      changed = { ...method, mechanism: 'PLAIN', response: Buffer.from(`\0${username}\0${password}`) };
    } else if (method.name === 'connection.open') changed = { ...method, vhost };
    this.#toServer(changed === undefined ? command.frames : [methodFrame(0, changed)]);
    if (method.name === 'connection.tune-ok') this.heartbeatMs = 1000 * method.heartbeat;
    this.#hasOpened ||= method.name === 'connection.open';
    if (method.name !== 'connection.close') return true;
    this.#parts.instance.hasSignedOff ||= this.#parts.instance.isSignaled;
    this.#onClosing();
    return true;
  }

  #fromServer(command: Command): void {
    const { method, channel, frames } = command;
    const session = this.sessions.get(channel);
    if (method !== undefined && session !== undefined) {
      // The service gets no confirm any more, but a delivery with automatic acknowledgement still counts.
      if (!this.#isCut || method.name === 'basic.deliver' || method.name === 'basic.get-ok')
        session.fromServer(command, method);
      return;
    }
    this.#toClient(frames);
    if (method?.name === 'connection.close') {
      if (method.code !== REPLY.connectionForced) this.#parts.host.lastError = method.text;
      this.#onClosing();
    }
    this.#hasClosed ||= method?.name === 'connection.close-ok';
    if (this.#isCut && method?.name.startsWith('connection.close')) this.#server.destroy();
  }

  #onClosing(): void {
    this.#isClosing = true;
    this.#closeSessions();
  }

  #openSession(number: number): void {
    const session = new Session({
      ...this.#parts,
      number,
      user: this.#user,
      notifiesCancel: this.#capabilities.consumer_cancel_notify === true,
      toServer: (frames) => this.#toServer(frames),
      toClient: (frames) => this.#toClient(frames),
      reset: () => this.reset(),
      onExclusiveQueue: (name) => void this.#exclusiveQueues.add(name),
      throttle: () => {
        if (this.#client.writableCorked > 0) return;
        this.#client.cork();
        this.#parts.conversation.clock.after(2 * TICK_MS, () => this.#client.uncork());
      },
    });
    this.sessions.set(number, session);
  }

  #toServer(frames: readonly Buffer[]): void {
    if (!this.#isCut && this.#server.writable) this.#server.write(Buffer.concat(frames));
  }

  #toClient(frames: readonly Buffer[]): void {
    if (this.#isCut || !this.#client.writable) return;
    if (!this.#client.write(Buffer.concat(frames))) this.#regulate();
  }
}

function closeOf(code: number, text: string): Known {
  return { name: 'connection.close', code, text, classId: 0, methodId: 0 };
}
