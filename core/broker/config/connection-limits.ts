/** The configured connection limits. `quotas/connection-quota.ts` enforces them. */
export interface ConnectionLimits {
  readonly connectionsMax: number;
  readonly connectionsPerIpMax: number;
  readonly perIpOverrides: ReadonlyMap<string, number>;
  readonly creationRateMax: number;
  /** Per-listener limits. Other listeners use the broker's limits. */
  readonly ofListeners?: ReadonlyMap<string, ListenerLimits>;
  /** The inter-broker listener, whose connections have priority. */
  readonly protectedListener?: string | null;
}

export interface ListenerLimits {
  readonly connectionsMax: number;
  readonly creationRateMax: number;
}
