/** One client connection of the namespace proxy. It decodes each message, renames it, and encodes the same version. */
import type { ClusterResources } from '@mqlab/bench/cleanup/cluster-resources.ts';
import type { Address, Connection, Part } from '@mqlab/core/ports/network.ts';
import type { Ports } from '@mqlab/core/ports/ports.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { type RequestHeader, readRequestHeader, requestHeaderVersion } from '@mqlab/core/protocol/header.ts';
import { Produce } from '@mqlab/core/protocol/messages/00-produce.ts';
import { Metadata } from '@mqlab/core/protocol/messages/03-metadata.ts';
import { ApiVersions } from '@mqlab/core/protocol/messages/18-api-versions.ts';
import { CreateTopics } from '@mqlab/core/protocol/messages/19-create-topics.ts';
import { apiOf } from '@mqlab/core/protocol/messages/all.ts';
import { Reader } from '@mqlab/core/protocol/reader.ts';
import type { RequestInput, ResponseOf } from '@mqlab/core/protocol/schema.ts';
import { FrameAssembler } from '@mqlab/core/rpc/frame-assembler.ts';
import { encodeResponse, REQUEST_BYTES_MIN } from '@mqlab/core/rpc/request-codec.ts';
import { RpcClient } from '@mqlab/core/rpc/rpc-client.ts';
import { API_RULES, type ApiRule, addPrefix, endpointsIn, type Message, stripPrefix } from './namespace-rules.ts';

export interface SessionOptions {
  readonly broker: Address;
  readonly clusterPorts: Ports;
  readonly resources: ClusterResources;
  readonly addressFor: (broker: Address) => Promise<Address>;
  readonly onRejected: (error: Error) => void;
  readonly onClosed: () => void;
}

const REQUEST_BYTES_MAX = 100 * 1024 * 1024;
/** With this many responses outstanding the session stops reading from the client. */
const IN_FLIGHT_MAX = 256;
/** Longer than any client's timeout, so that the client decides when to give up. */
const RESPONSE_MS_MAX = 900_000;
/** Cleanup waits for CreateTopics responses. */
const CREATE_MS_MAX = 30_000;
/** Older versions always create missing topics. */
const METADATA_VERSION_MIN = 4;
const CREATES_GROUP = ['JoinGroup', 'OffsetCommit', 'TxnOffsetCommit', 'ConsumerGroupHeartbeat'];

export class NamespaceSession {
  readonly #client: Connection;
  readonly #options: SessionOptions;
  readonly #assembler: FrameAssembler;
  #broker: Promise<RpcClient> | null = null;
  /** Settles when the last response has been sent. */
  #responded: Promise<void> = Promise.resolve();
  #creating: Promise<unknown> = Promise.resolve();
  #inFlight = 0;
  #isAborted = false;

  constructor(client: Connection, options: SessionOptions) {
    this.#client = client;
    this.#options = options;
    this.#assembler = new FrameAssembler(
      { frameBytesMin: REQUEST_BYTES_MIN, frameBytesMax: REQUEST_BYTES_MAX, ownership: 'owned' },
      (frame) => {
        this.#onRequest(frame);
        if (this.#inFlight < IN_FLIGHT_MAX) return 'continue';
        client.pause();
        return 'stop';
      },
    );
    client.start({ onData: (chunk) => this.#read(() => this.#assembler.push(chunk)), onClose: () => this.#onClose() });
  }

  /** Closes the connection and forwards nothing more. */
  abort(): void {
    this.#isAborted = true;
    this.#client.destroy();
  }

  #read(read: () => void): void {
    try {
      read();
    } catch {
      // A broker also closes the connection after a malformed request.
      this.abort();
    }
  }

  #onClose(): void {
    // Requests that the client already sent are forwarded first. Cleanup needs the outcome of CreateTopics.
    void this.#broker
      ?.then(async (broker) => {
        await this.#creating;
        broker.close();
      })
      .catch(() => {});
    this.#options.onClosed();
  }

  #onRequest(frame: Buffer): void {
    const reader = new Reader(frame);
    const header = readRequestHeader(reader, (key, version) => {
      const rule = API_RULES.get(key);
      return rule !== undefined && supports(rule, version) ? requestHeaderVersion(rule.api, version) : undefined;
    });
    const { apiKey, apiVersion, clientId } = header;
    const rule = API_RULES.get(apiKey);
    const isSupported = rule !== undefined && supports(rule, apiVersion);
    if (!isSupported && apiKey !== ApiVersions.key) {
      const name = `${apiOf(apiKey)?.name ?? `API ${apiKey}`} v${apiVersion}`;
      this.#options.onRejected(new Error(`A lab may not send ${name} to an external cluster`));
      return this.abort();
    }
    const request = isSupported ? (rule.api.request.read(reader, apiVersion) as Message) : null;
    this.#broker ??= this.#connect(clientId);
    const response = this.#broker.then((broker) =>
      apiKey === ApiVersions.key && (request === null || broker.versionOf(ApiVersions, apiVersion) !== apiVersion)
        ? unsupportedVersion(header, broker)
        : this.#forward(broker, rule!, header, request!),
    );
    this.#respondInOrder(response);
  }

  #respondInOrder(response: Promise<Part[] | null>): void {
    this.#inFlight++;
    const settled = response.catch(() => 'failed' as const);
    this.#responded = this.#responded.then(async () => {
      const parts = await settled;
      if (parts === 'failed') return this.#client.end();
      if (parts !== null) this.#client.send(parts);
      if (this.#inFlight-- < IN_FLIGHT_MAX) return;
      this.#client.resume();
      this.#read(() => this.#assembler.resume());
    });
  }

  async #connect(clientId: string | null): Promise<RpcClient> {
    const { clusterPorts, broker: address } = this.#options;
    const broker = await RpcClient.connect(clusterPorts, address, { clientId, inFlightMax: IN_FLIGHT_MAX });
    broker.whenClosed(() => void this.#responded.then(() => this.#client.end()));
    return broker;
  }

  /** Resolves with the response frame, or with null if the request has no response. */
  async #forward(broker: RpcClient, rule: ApiRule, header: RequestHeader, request: Message): Promise<Part[] | null> {
    if (this.#isAborted) return null;
    const { resources, addressFor } = this.#options;
    const { api } = rule;
    const versions = { versionMin: header.apiVersion, versionMax: header.apiVersion };
    addPrefix(rule, request, resources.prefix);
    if (api.key === Produce.key && request.acks === 0) {
      broker.sendOneWay(api, request, versions);
      return null;
    }
    if (CREATES_GROUP.includes(api.name)) resources.trackGroup(request.groupId as string);
    if (api.name === 'InitProducerId' && request.transactionalId !== null) {
      resources.trackTransactionalId(request.transactionalId as string);
    }
    const response: Message = await (api.key === CreateTopics.key
      ? this.#createTopics(broker, request as RequestInput<typeof CreateTopics>, versions)
      : broker.send(api, request, { ...versions, timeoutMs: RESPONSE_MS_MAX }));
    stripPrefix(rule, response, resources.prefix);
    if (api.key === ApiVersions.key) response.apiKeys = allowedApis(response as ResponseOf<typeof ApiVersions>);
    for (const endpoint of endpointsIn(response)) Object.assign(endpoint, await addressFor(endpoint));
    return encodeResponse(api, header.apiVersion, header.correlationId, response);
  }

  #createTopics(
    broker: RpcClient,
    request: RequestInput<typeof CreateTopics>,
    versions: { readonly versionMin: number; readonly versionMax: number },
  ): Promise<Message> {
    const names = request.validateOnly ? [] : request.topics.map(({ name }) => name);
    const response = this.#options.resources.trackCreation(names, () =>
      broker.send(CreateTopics, request, { ...versions, timeoutMs: CREATE_MS_MAX }),
    );
    this.#creating = response.catch(() => {});
    return response;
  }
}

function supports({ api }: ApiRule, version: number): boolean {
  const versionMin = api.key === Metadata.key ? METADATA_VERSION_MIN : api.request.versionMin;
  return version >= versionMin && version <= api.request.versionMax;
}

/** The broker's APIs, limited to the allowlist and to the versions that the proxy can decode. */
function allowedApis({ apiKeys }: ResponseOf<typeof ApiVersions>): ResponseOf<typeof ApiVersions>['apiKeys'] {
  return apiKeys.flatMap(({ apiKey, minVersion, maxVersion }) => {
    const rule = API_RULES.get(apiKey);
    // librdkafka detects features by the lowest versions, so those stay as the broker reports them.
    return rule === undefined
      ? []
      : { apiKey, minVersion, maxVersion: Math.min(maxVersion, rule.api.request.versionMax) };
  });
}

/** Tells the client which ApiVersions version to retry with (KIP-511). */
function unsupportedVersion({ correlationId }: RequestHeader, broker: RpcClient): Part[] {
  return encodeResponse(ApiVersions, 0, correlationId, {
    errorCode: ErrorCode.UNSUPPORTED_VERSION,
    apiKeys: [{ apiKey: ApiVersions.key, minVersion: 0, maxVersion: broker.versionOf(ApiVersions) ?? 0 }],
  });
}
