/** The authenticated peer of a connection, such as `User:alice`. */
export interface KafkaPrincipal {
  readonly type: string;
  readonly name: string;
  /** Whether it authenticated with a delegation token, in which case it cannot create tokens. */
  readonly isByToken: boolean;
}

/** The principal of an unauthenticated connection. */
export const ANONYMOUS: KafkaPrincipal = { type: 'User', name: 'ANONYMOUS', isByToken: false };
