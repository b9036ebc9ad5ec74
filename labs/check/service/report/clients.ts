/** Recognizes the client, and the framework that owns its loop, from what the service sent. */
import { BROKERS } from '../brokers/list.ts';
import { frameworkNamed, frameworkWith, transportOf } from '../frameworks/list.ts';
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

/** @param framework The id of the framework that the service has shown. `true` stands for Spring. */
export function clientOf(signs: ReadonlySet<string>, framework?: boolean | string): Client | null {
  const shown = frameworkNamed(framework === true ? 'spring' : framework || undefined);
  for (const broker of BROKERS) {
    const client = broker.clientOf([...signs], shown !== undefined);
    if (client === undefined) continue;
    const { library, version } = client;
    const transport = transportOf(shown ?? frameworkWith('wire', broker.name, ...signs), broker.name);
    const owner = client.owner ?? (transport?.library.test(library) ? transport.client : undefined);
    const name = owner ?? library;
    return { ...fixesOf(name), name, title: `${owner ? `${owner} on ` : ''}${library}${version ? ` ${version}` : ''}` };
  }
  // A framework's client id can hide the library.
  const [name] = BROKERS.flatMap(({ name }) => transportOf(frameworkWith('wire', name, ...signs), name)?.client ?? []);
  return name === undefined ? null : { ...fixesOf(name), name, title: name };
}
