/** Hands messages to the service through the `--send` command. Its exit code is the acknowledgement. */

import type { CommandResult } from '../rig/child.ts';
import type { Instance } from '../rig/instance.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';
import { CALL_MS_MAX } from '../timing.ts';
import { ACKNOWLEDGED, type Source } from './source.ts';

const CALLER = 'Caller';

export class CommandSource implements Source {
  readonly isLog = false;
  readonly lanes = 1;
  lastFailure: CommandResult | null = null;
  readonly #rig: Rig;
  readonly #command: string;

  constructor(rig: Rig, command: string) {
    this.#rig = rig;
    this.#command = command;
  }

  async give(messages: readonly Message[], isConcurrent: boolean): Promise<void> {
    if (isConcurrent) await Promise.all(messages.map((message) => this.#send(message)));
    else for (const message of messages) await this.#send(message);
  }

  async giveSeries(messages: readonly Message[]): Promise<void> {
    const { conversation, commands } = this.#rig;
    const instance = await this.#recipient();
    conversation.deliver(instance, messages);
    for (let left = messages; left.length > 0;) {
      const ids = left.map(({ id }) => id);
      const { succeeded, ...result } = await commands.runSeries(this.#command, instance, CALL_MS_MAX, ids);
      const hasFailed = result.exitCode !== 0 || succeeded === 0;
      for (const [at, message] of left.slice(0, succeeded + Number(hasFailed)).entries()) {
        conversation.note(CALLER, { type: 'send', id: message.id, to: instance.name });
        this.#onResult(message, instance, at < succeeded ? { ...result, exitCode: 0 } : result);
      }
      left = hasFailed ? [] : left.slice(succeeded);
    }
  }

  isDeclaredDone({ isAcknowledged }: Message): boolean {
    return isAcknowledged;
  }

  async skipBacklog(): Promise<void> {}

  async #recipient(): Promise<Instance> {
    const rig = this.#rig;
    const service = rig.settings.services[0]!.name;
    const isUp = (instance: Instance): boolean =>
      instance.isReady && rig.now() - instance.startedAtMs > rig.blindStartMs;
    // After the limit, the send fails.
    await rig.until(() => rig.runningOf(service).some(isUp), CALL_MS_MAX + 4 * rig.startMs);
    return rig.runningOf(service).at(-1) ?? rig.latest!;
  }

  async #send(message: Message): Promise<void> {
    const { conversation } = this.#rig;
    const instance = await this.#recipient();
    const { id } = message;
    conversation.note(CALLER, { type: 'send', id, to: instance.name });
    conversation.deliver(instance, [message]);
    this.#onResult(message, instance, await this.#rig.runCommand(this.#command, instance, CALL_MS_MAX, id));
  }

  #onResult(message: Message, instance: Instance, result: CommandResult): void {
    const { conversation } = this.#rig;
    const { id } = message;
    const isAcknowledged = result.exitCode === 0;
    message.isAcknowledged = isAcknowledged;
    conversation.touch([message]);
    conversation.note(CALLER, {
      type: 'sent',
      id,
      to: instance.name,
      isAcknowledged,
      hasTimedOut: result.exitCode === null,
    });
    if (!isAcknowledged) {
      this.lastFailure = result;
      return;
    }
    message.declaredAtMs = conversation.now();
    const channel = ACKNOWLEDGED.replace('#1', '');
    const points = conversation.pointsOf(channel, [message]);
    void conversation.call({ instance, channel, label: '', points, protocol: 'unknown' });
  }
}
