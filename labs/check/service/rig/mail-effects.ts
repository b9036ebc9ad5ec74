/** The mails that one server has accepted. */
import { MAIL_UNIT } from '../judge/mail.ts';
import { append } from '../stores/collection.ts';
import { CollectedEffects, type Effect } from './effect-source.ts';
import type { Message } from './messages.ts';

interface Mail extends Effect {
  /** Its recipients and its subject. */
  readonly heading: string;
}

export class MailEffects extends CollectedEffects {
  readonly allowsDuplicates = 'default';
  countPerMessage?: number;
  readonly #byMessage = new Map<Message, Mail[]>();
  /** How many different mails a message has without faults. */
  #usual: number | undefined;

  constructor(name: string) {
    super(name, name, MAIL_UNIT);
  }

  addMail(mail: Mail, messages: readonly Message[]): void {
    this.add(mail);
    if (messages.length === 1 && !this.isFull) append(this.#byMessage, messages[0]!, mail);
  }

  /** A second copy of one mail does not make up for a missing other one, so it is left out until that has arrived. */
  override async read(): Promise<readonly Effect[]> {
    const all = await super.read();
    const { countPerMessage = 1 } = this;
    if (countPerMessage === 1) return all;
    const full = [...this.#byMessage.values()].filter(({ length }) => length >= countPerMessage);
    const usual = (this.#usual ??= Math.min(countPerMessage, ...full.map((mails) => firstsOf(mails).size)));
    const copies = full.flatMap((mails) => {
      const firsts = firstsOf(mails);
      return firsts.size < usual ? mails.filter((each) => firsts.get(each.heading) !== each) : [];
    });
    const omitted = new Set<Effect>(copies);
    return all.filter((each) => !omitted.has(each));
  }
}

function firstsOf(mails: readonly Mail[]): Map<string, Mail> {
  return new Map(mails.toReversed().map((each) => [each.heading, each]));
}
