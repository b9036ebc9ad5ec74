/** What the control API acts on: broker processes, or a proxy. */
import type { Admin } from '../../client/admin/admin.ts';
import type { FaultEngine } from '../fault-engine.ts';

export const BROKER_ACTIONS = [
  'kill',
  'power-off',
  'shutdown',
  'start',
  'restart',
  'pause',
  'resume',
  'isolate',
  'heal',
] as const;
export type BrokerAction = (typeof BROKER_ACTIONS)[number];

/** How many of the latest requests a host keeps for `GET /requests`. */
export const REQUEST_LOG_SIZE = 10_000;

/** For the control API's admin client. Rules do not apply to this client ID. A stalled broker is given up quickly. */
export const ADMIN_SETTINGS = {
  'client.id': 'mqlab-control',
  'request.timeout.ms': 5000,
  'default.api.timeout.ms': 20_000,
} as const;

export interface BrokerStatus {
  readonly id: number;
  /** `host:port`, as clients see it. */
  readonly address: string;
  readonly state: 'starting' | 'running' | 'paused' | 'stopped';
  /** Null for a stopped broker, and behind a proxy. */
  readonly pid: number | null;
  readonly isolated: boolean;
  /** The brokers that this one cannot connect to. */
  readonly cutFrom: readonly number[];
}

/** Broker IDs are validated before a method is called. A method throws ControlError for what the host cannot do. */
export interface FaultHost {
  readonly engine: FaultEngine;
  /** Whether `admin` authenticates. */
  readonly hasCredentials: boolean;
  brokers(): Promise<BrokerStatus[]>;
  act(id: number, action: BrokerAction): Promise<void>;
  /** Stalls the traffic between two brokers. Absent in a proxy, which does not see that traffic. */
  cut?(a: number, b: number): Promise<void>;
  /** Ends all cuts and isolations. */
  heal(): Promise<void>;
  /** Resumes paused brokers and starts stopped ones, where the host can. */
  revive(): Promise<void>;
  /** Resolves when every broker has the current rules, and has reported the requests that it has seen. */
  sync(): Promise<void>;
  /** Returns a new admin client whose requests bypass the rules. The caller closes it. */
  admin(): Admin;
}

/** A failed control operation. */
export class ControlError extends Error {
  /** The HTTP status code. */
  readonly status: number;
  /** The field or parameter at fault, if there is one. */
  readonly field: string | null;

  constructor(status: number, message: string, field: string | null = null) {
    super(message);
    this.name = 'ControlError';
    this.status = status;
    this.field = field;
  }
}

/** The error for a fault that needs control of the broker processes. */
export function unsupportedByProxy(what: string): ControlError {
  const instead = 'Use isolate to cut a broker off from clients, or use mqlab cluster.';
  return new ControlError(501, `A proxy cannot ${what}. ${instead}`);
}
