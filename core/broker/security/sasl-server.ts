/** The server side of one SASL exchange. `sasl-session.ts` carries the messages and applies the result. */
export interface SaslServer {
  answer(message: Buffer): SaslStep | Promise<SaslStep>;
}

export type SaslStep =
  | { readonly kind: 'continue'; readonly bytes: Buffer }
  | {
      readonly kind: 'done';
      readonly bytes: Buffer;
      readonly name: string;
      readonly isByToken?: boolean;
      /** When the credential expires, in wall-clock time. Omitted if it never does. */
      readonly validUntilMs?: number;
    }
  | {
      readonly kind: 'refused';
      /**
       * The message for the client. If omitted, Kafka's generic message is used, which does not reveal whether the user
       * exists.
       */
      readonly told?: string;
      /** The message for the broker's log. */
      readonly cause: string;
    };

/** Escapes and truncates an untrusted name for logging. */
export function shownName(name: string): string {
  const SHOWN_MAX = 80;
  return JSON.stringify(name.length > SHOWN_MAX ? `${name.slice(0, SHOWN_MAX)}…` : name);
}
