/** Recognizes the client, and the framework that owns its loop, from what the service sent. */
import { BROKERS } from '../brokers/list.ts';
import { frameworkNamed, frameworkWith, transportOf } from '../frameworks/list.ts';

interface Client {
  /** The name by which advice is selected. */
  readonly name: string;
  /** The name, with the version if the client sent one. */
  readonly title: string;
}

/** @param framework The id of the framework that the service has shown. */
export function clientOf(signs: ReadonlySet<string>, framework?: string): Client | null {
  const shown = frameworkNamed(framework);
  for (const broker of BROKERS) {
    const client = broker.clientOf([...signs], shown !== undefined);
    if (client === undefined) continue;
    const { library, version } = client;
    const transport = transportOf(shown ?? frameworkWith('wire', broker.name, ...signs), broker.name);
    const owner = client.owner ?? (transport?.library.test(library) ? transport.client : undefined);
    const name = owner ?? library;
    return { name, title: `${owner ? `${owner} on ` : ''}${library}${version ? ` ${version}` : ''}` };
  }
  // A framework's client id can hide the library.
  const [name] = BROKERS.flatMap(({ name }) => transportOf(frameworkWith('wire', name, ...signs), name)?.client ?? []);
  return name === undefined ? null : { name, title: name };
}
