import type { ClusterImage } from '../../controller/image.ts';
import type { Connection, Network } from '../../ports/network.ts';
import { secured } from '../../ports/network.ts';
import type { Ports } from '../../ports/ports.ts';
import type { TlsSettings, TlsSource } from '../../ports/tls.ts';
import { ANONYMOUS, type KafkaPrincipal } from '../../rpc/principal.ts';
import type { Reply, ServerConnection } from '../../rpc/server-connection.ts';
import { SCRAM } from '../../security/scram.ts';
import { type SettingsLookup, tlsSettingsOf } from '../../security/tls-settings.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import { parsePrincipalRules } from '../config/principal-rules.ts';
import {
  hasSasl,
  hasTls,
  jaasOf,
  listenerLookup,
  mechanismsOf,
  protocolOf,
  type SecurityProtocol,
  tlsLookup,
} from '../config/security-settings.ts';
import type { Settings } from '../config/settings.ts';
import type { BrokerMetrics } from '../telemetry/metrics.ts';
import { LoginWatch } from './login-watch.ts';
import { plainServer } from './plain-server.ts';
import type { SaslServer } from './sasl-server.ts';
import { type SaslRules, SaslSession } from './sasl-session.ts';
import { type ScramUsers, scramServer } from './scram-server.ts';
import { tokenCredentials } from './token-credentials.ts';
import { tokenServer } from './token-server.ts';
import { TokenValidators } from './token-validator.ts';

/**
 * The security of one listener: its transport and the principals of its connections.
 *
 * Invariant: a PLAINTEXT listener adds no cost per request. Settings are read for each connection and authentication,
 * so dynamic changes apply to the next one.
 */
interface ListenerSecurityParts {
  readonly ports: Ports;
  readonly settings: Settings;
  readonly image: ClusterImage;
  readonly metrics: BrokerMetrics;
  readonly onLog: (message: string) => void;
}

type Handle = (frame: Buffer, connection: ServerConnection) => Reply | Promise<Reply>;

/** A connection's request handler and initial principal. */
interface AcceptedConnection {
  readonly principal: KafkaPrincipal;
  readonly handle: Handle;
  /** Set on SASL listeners: the frame size limit before authentication, and the authentication timeout. */
  readonly login?: { readonly frameBytesMax: number; readonly watch: LoginWatch };
}

const SECRET_BYTES = 32;

export class ListenerSecurity {
  readonly protocol: SecurityProtocol;
  private readonly listener: string;
  private readonly parts: ListenerSecurityParts;
  private readonly scramUsers: ScramUsers;
  private readonly watch: LoginWatch;
  private readonly tokens: TokenValidators;

  constructor(listener: string, parts: ListenerSecurityParts) {
    const { settings, image, ports } = parts;
    this.listener = listener;
    this.parts = parts;
    // A listener that is added later has the protocol of the altered map, even if the static map has its name.
    const isStatic = settings.atStart.endPoints.some(({ name }) => name === listener);
    this.protocol = protocolOf(isStatic ? settings.atStart : settings.current(), listener) ?? 'PLAINTEXT';
    this.watch = new LoginWatch(ports.clock);
    this.tokens = new TokenValidators(ports, parts.onLog);
    this.scramUsers = {
      random: ports.random,
      secret: hasSasl(this.protocol) ? ports.random.bytes(SECRET_BYTES) : Buffer.alloc(0),
      credentialOf: (name, { type }) => image.scramCredentials.of(name).get(type) ?? null,
      tokenOf: tokenCredentials(ports, settings.atStart, image),
    };
  }

  private get config(): BrokerConfig {
    return this.parts.settings.current();
  }

  private lookup(mechanism?: string): SettingsLookup {
    return listenerLookup(this.config, this.listener, mechanism);
  }

  /** Throws NetworkError if TLS is not available. */
  network(): Network {
    const { ports, onLog } = this.parts;
    if (!hasTls(this.protocol)) return ports.network;
    return secured(ports.network, {
      ...tlsSourceOf(() => tlsLookup(this.config, this.listener)),
      onRefused: (remote, reason) => {
        this.parts.metrics.loginsFailed++;
        onLog(`${remote}: rejected by listener ${this.listener}: ${reason}`);
      },
      onProblem: (message) => onLog(`listener ${this.listener}: ${message}`),
    });
  }

  /** Returns null if no mapping rule matches the client certificate. */
  accept(connection: Connection, serve: Handle): AcceptedConnection | null {
    if (hasSasl(this.protocol)) {
      const session = new SaslSession(this.parts.ports.clock, this.rules(), serve);
      return {
        principal: ANONYMOUS,
        handle: (frame, from) => session.handle(frame, from),
        login: {
          frameBytesMax: Number(this.lookup()('sasl.server.max.receive.size')),
          watch: this.watch,
        },
      };
    }
    const subject = connection.certificateName ?? null;
    if (this.protocol !== 'SSL' || subject === null) return { principal: ANONYMOUS, handle: serve };
    const rules = parsePrincipalRules(this.lookup()('ssl.principal.mapping.rules') ?? '');
    const name = rules?.(subject) ?? null;
    return name === null ? null : { principal: { type: 'User', name, isByToken: false }, handle: serve };
  }

  private rules(): SaslRules {
    return {
      mechanisms: () => mechanismsOf(this.config, this.listener),
      serverOf: (mechanism) => this.serverOf(mechanism),
      sessionMsMax: (mechanism) => Number(this.lookup(mechanism)('connections.max.reauth.ms') ?? 0),
      failureDelayMs: () => Number(this.lookup()('connection.failed.authentication.delay.ms')),
      onLoggedIn: (connection) => this.watch.end(connection),
      onFailed: () => {
        this.parts.metrics.loginsFailed++;
      },
      onRequest: (...request) => this.parts.metrics.tally?.note(...request),
    };
  }

  private serverOf(mechanism: string): SaslServer {
    const scram = SCRAM.find((each) => each.mechanism === mechanism);
    if (scram !== undefined) return scramServer(scram, this.scramUsers);
    if (mechanism === 'PLAIN') return plainServer(() => jaasOf(this.config, this.listener, mechanism));
    return tokenServer(this.tokens.validator(this.lookup(mechanism)));
  }
}

/** Returns the same object while the TLS settings are unchanged, so that unrelated changes do not reload the stores. */
export function tlsSourceOf(lookup: () => SettingsLookup): TlsSource {
  let last: { readonly text: string; readonly settings: TlsSettings } | null = null;
  return {
    settings: () => {
      const settings = tlsSettingsOf(lookup());
      const text = JSON.stringify(settings);
      if (last?.text !== text) last = { text, settings };
      return last.settings;
    },
  };
}
