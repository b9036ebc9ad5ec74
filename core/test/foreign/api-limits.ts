// The Notes column of core/docs/apis.md: the limits of each API, which cannot be derived from the code.

const INTERNAL = 'Used between brokers.';
const NO_TELEMETRY = 'Not advertised, as in Kafka without a metrics plugin. Pushed metrics are discarded.';

export const LIMITS: Readonly<Record<string, string>> = {
  Fetch: 'No tiered storage.',
  ListOffsets: 'No tiered storage: the timestamps −5 and −6 return no offset.',
  ApiVersions: '`metadata.version` is 25 (Kafka 4.0).',
  UpdateFeatures: '`metadata.version` stays at 25.',
  WriteTxnMarkers: 'Used between brokers, and to abort a hanging transaction.',
  AddPartitionsToTxn: 'Versions 4 and 5 are used between brokers.',
  SaslHandshake: 'No GSSAPI (Kerberos).',
  RemoveRaftVoter: 'Rejected if the remaining voters that are online are not a majority.',
  UnregisterBroker: 'A running broker registers again when it restarts.',
  GetTelemetrySubscriptions: NO_TELEMETRY,
  PushTelemetry: NO_TELEMETRY,
  InitializeShareGroupState: INTERNAL,
  ReadShareGroupState: INTERNAL,
  WriteShareGroupState: INTERNAL,
  DeleteShareGroupState: INTERNAL,
  ReadShareGroupStateSummary: INTERNAL,
};
