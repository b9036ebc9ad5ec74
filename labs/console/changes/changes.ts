/**
 * Applies changes to the cluster in two steps: a preview, then a confirmation.
 *
 * Only `confirm` changes anything. It applies exactly the previewed plan, at most once, within five minutes. Each
 * change and its outcome are logged.
 */
import { randomUUID } from 'node:crypto';
import type { Admin } from '@mqlab/core/client/admin/admin.ts';
import { messageOf } from '@mqlab/core/support/errors.ts';
import { ChangeError, type ChangeInput, type Planned, planOf, type Sender } from './plans.ts';

/** The preview of a change. */
export interface ChangeView {
  readonly id: string;
  readonly kind: ChangeInput['kind'];
  readonly subject: string;
  /** Whether the change is irreversible. If so, the user must type the subject to confirm it. */
  readonly isLasting: boolean;
  readonly rows: Planned['rows'];
}

export interface ChangeNote {
  readonly at: number;
  readonly said: string;
  readonly error: string | null;
}

const PLANS_MAX = 100;
const PLAN_MS_MAX = 5 * 60_000;
const NOTES_MAX = 100;

export class Changes {
  readonly #admin: Admin;
  readonly #send: Sender;
  readonly #log: (line: string) => void;
  readonly #now: () => number;
  readonly #plans = new Map<string, { readonly planned: Planned; readonly at: number }>();
  readonly notes: ChangeNote[] = [];

  constructor(admin: Admin, send: Sender, log: (line: string) => void, now: () => number = Date.now) {
    this.#admin = admin;
    this.#send = send;
    this.#log = log;
    this.#now = now;
  }

  /** @throws ChangeError if the input is invalid. */
  async plan(input: unknown): Promise<ChangeView> {
    const planned = await planOf(this.#admin, this.#send, input);
    for (const [id, { at }] of this.#plans)
      if (this.#now() - at > PLAN_MS_MAX || this.#plans.size >= PLANS_MAX) this.#plans.delete(id);
    const id = randomUUID();
    this.#plans.set(id, { planned, at: this.#now() });
    const { kind, subject, isLasting, rows } = planned;
    return { id, kind, subject, isLasting, rows };
  }

  async confirm(id: string, typed: string | null): Promise<ChangeNote> {
    const found = this.#plans.get(id);
    if (found === undefined || this.#now() - found.at > PLAN_MS_MAX)
      throw new ChangeError('The preview has expired or was already applied. Preview the change again.');
    const { planned } = found;
    if (planned.isLasting && typed !== planned.subject)
      throw new ChangeError(`To ${planned.said}, type its name: ${planned.subject}`);
    this.#plans.delete(id);
    let error: string | null = null;
    let result = '';
    try {
      result = (await planned.run()) ?? '';
    } catch (cause) {
      error = messageOf(cause);
    }
    const said = result === '' ? planned.said : `${planned.said}: ${result}`;
    const note: ChangeNote = { at: this.#now(), said, error };
    this.notes.unshift(note);
    this.notes.length = Math.min(this.notes.length, NOTES_MAX);
    this.#log(`change: ${said}${error === null ? '' : `; failed: ${error}`}`);
    return note;
  }
}
