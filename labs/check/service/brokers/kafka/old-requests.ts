/**
 * Requests in versions that Kafka 4.0 removed (KIP-896). The broker closes the connection for them. A client may hide
 * that, and a service that can never commit cannot lose a message, so it would pass.
 */

import { OffsetCommit } from '@mqlab/core/protocol/messages/08-offset-commit.ts';
import { apiOf } from '@mqlab/core/protocol/messages/all.ts';
import type { Warning } from '../../result.ts';

/** A service can do its work without the administrative APIs. */
const OPTIONAL = /^(Create|Delete|Describe|(Incremental)?Alter|Elect|Renew|Expire|List(?!Offsets))/;
const HEADER_BYTES = 8;
const TIMESTAMP_BYTES = 8;
const DEFAULT_RETENTION = Buffer.alloc(8, 0xff);

/**
 * Rewrites OffsetCommit v1, which older releases of Sarama send, as v2. That has a retention time in place of a
 * timestamp per partition. Returns undefined for any other request.
 */
export function upgradedCommit(frame: Buffer): Buffer | undefined {
  if (frame.length < HEADER_BYTES || frame.readInt16BE(0) !== OffsetCommit.key || frame.readInt16BE(2) !== 1)
    return undefined;
  const parts: Buffer[] = [];
  let at = 0;
  const copy = (bytes: number): Buffer => {
    if (at + bytes > frame.length) throw new RangeError('The request is incomplete');
    parts.push(frame.subarray(at, (at += bytes)));
    return parts.at(-1)!;
  };
  const copyString = (): Buffer => copy(Math.max(0, copy(2).readInt16BE()));
  try {
    copy(HEADER_BYTES);
    copyString(); // Client id
    copyString(); // Group id
    copy(4); // Generation
    copyString(); // Member id
    parts.push(DEFAULT_RETENTION);
    for (let topics = copy(4).readInt32BE(); topics > 0; topics--) {
      copyString();
      for (let partitions = copy(4).readInt32BE(); partitions > 0; partitions--) {
        copy(4 + 8); // Partition and offset
        at += TIMESTAMP_BYTES;
        copyString(); // Metadata
      }
    }
  } catch {
    return undefined;
  }
  const upgraded = Buffer.concat(parts);
  upgraded.writeInt16BE(2, 2);
  return upgraded;
}

const OLD_REQUEST_FIX = "Raise the Kafka version in its client's settings, or upgrade the client.";

export class OldRequests {
  hasUpgradedCommit = false;
  /** The version of each API, by its name. */
  readonly #rejected = new Map<string, number>();

  onRejected(apiKey: number, version: number): void {
    const api = apiOf(apiKey);
    if (api !== undefined && version < api.request.versionMin) this.#rejected.set(api.name, version);
  }

  /** @param accepted The APIs that the service has used in a supported version. A client may have only probed those. */
  problemOf(service: string, accepted: ReadonlySet<string>): string | undefined {
    const [sentence] = this.#sentences(service, (name) => !accepted.has(name) && !OPTIONAL.test(name));
    return sentence && `${sentence} ${OLD_REQUEST_FIX}`;
  }

  cluesOf(service: string, accepted: ReadonlySet<string>): string[] {
    return this.#optionalOf(service, accepted).map((each) => `${each} That may be the reason. ${OLD_REQUEST_FIX}`);
  }

  warningsOf(service: string, accepted: ReadonlySet<string>): Warning[] {
    const upgraded = {
      text: `${service} commits with OffsetCommit v1, which Kafka 4.0 removed. The check accepted it, as Kafka 3 does.`,
      fix: 'Upgrade its Kafka client before you upgrade the cluster.',
    };
    const optional = this.#optionalOf(service, accepted).map((each) => ({
      text: `${each} The service continued without it.`,
      fix: OLD_REQUEST_FIX,
    }));
    const all = this.hasUpgradedCommit ? [...optional, upgraded] : optional;
    return all.map((each) => ({ kind: 'old-client', ...each }));
  }

  /** One sentence for each rejected request that the service may not need. */
  #optionalOf(service: string, accepted: ReadonlySet<string>): string[] {
    return this.#sentences(service, (name) => !accepted.has(name) && OPTIONAL.test(name));
  }

  #sentences(service: string, isWanted: (api: string) => boolean): string[] {
    const wanted = [...this.#rejected].filter(([name]) => isWanted(name));
    const requests = wanted.map(([name, version]) => `${name} v${version}`);
    return requests.map((each) => `${service} sends ${each}, which Kafka 4.0 removed, and mqlab's broker rejects too.`);
  }
}
