import { ErrorCode } from '../protocol/errors.ts';
import { SaslHandshake } from '../protocol/messages/17-sasl-handshake.ts';
import { SaslAuthenticate } from '../protocol/messages/36-sasl-authenticate.ts';
import type { Api, Fields, RequestInput, ResponseOf } from '../protocol/schema.ts';
import { SaslError, type SaslLogin } from '../security/sasl-login.ts';

/**
 * SASL authentication (KIP-152): SaslHandshake selects the mechanism, and SaslAuthenticate carries its messages.
 * `logIn` returns the session lifetime in milliseconds, or 0 for unlimited (KIP-368). It rejects with SaslError if the
 * mechanism or the credentials are rejected.
 */
export type Ask = <Req extends Fields, Res extends Fields>(
  api: Api<Req, Res>,
  body: RequestInput<Api<Req, Res>>,
) => Promise<ResponseOf<Api<Req, Res>>>;

export async function logIn(ask: Ask, login: SaslLogin): Promise<number> {
  const { mechanism } = login;
  const exchange = await login.begin();
  const offered = await ask(SaslHandshake, { mechanism });
  if (offered.errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM) {
    const others = offered.mechanisms.join(', ') || 'none';
    throw new SaslError(`the broker has not enabled ${mechanism}; set sasl.mechanism to one of ${others}`);
  }
  if (offered.errorCode === ErrorCode.ILLEGAL_SASL_STATE) {
    throw new SaslError('the listener does not use SASL; set security.protocol to PLAINTEXT or SSL');
  }
  if (offered.errorCode !== ErrorCode.NONE) throw new SaslError(`SaslHandshake failed with error ${offered.errorCode}`);
  for (let message: Buffer | null = exchange.first; ;) {
    const answer = await ask(SaslAuthenticate, { authBytes: message });
    if (answer.errorCode !== ErrorCode.NONE) {
      throw new SaslError(answer.errorMessage ?? `SaslAuthenticate failed with error ${answer.errorCode}`);
    }
    message = exchange.answer(Buffer.from(answer.authBytes));
    if (message === null) return answer.sessionLifetimeMs;
  }
}
