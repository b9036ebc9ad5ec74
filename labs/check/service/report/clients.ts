/** Recognizes the client, and the framework that owns its loop, from what the service sent. */
import { BROKERS } from '../brokers/list.ts';
import { fixOf } from './advice.ts';

/** @deprecated Advice depends on the cause too. Use `fixOf` in `advice.ts`. */
export interface ClientFixes {
  readonly commit: string;
  readonly flush: string;
  readonly resume?: string;
  readonly acks: string;
  readonly idempotence: string;
}

export interface Client extends ClientFixes {
  /** The name by which advice is selected. */
  readonly name: string;
  /** The name, with the version if the client sent one. */
  readonly title: string;
}

function fixesOf(client?: string): ClientFixes {
  return {
    commit: fixOf('auto-commit', client),
    flush: fixOf('unawaited-produce', client),
    resume: fixOf('resumed-late', client),
    acks: fixOf('weak-acks', client),
    idempotence: fixOf('producer-retry', client),
  };
}

/** @deprecated */
export const GENERIC: ClientFixes = fixesOf();

/** @param framework What the service's log shows. `true` stands for Spring. */
export function clientOf(signs: ReadonlySet<string>, framework?: boolean | 'spring' | 'nest'): Client | null {
  const shown = framework === true ? 'spring' : framework || undefined;
  const [client] = BROKERS.flatMap((broker) => broker.clientOf([...signs], shown) ?? []);
  if (client === undefined) return null;
  const { library, version, owner } = client;
  const name = owner ?? library;
  return { ...fixesOf(name), name, title: `${owner ? `${owner} on ` : ''}${library}${version ? ` ${version}` : ''}` };
}
