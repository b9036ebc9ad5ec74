import { ErrorCode } from '../../protocol/errors.ts';
import { SaslAuthenticate } from '../../protocol/messages/36-sasl-authenticate.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';

/** SaslAuthenticate 0–2: only reached on a listener without SASL or after authentication, so it returns an error. */
export const saslAuthenticateHandler = nodeHandlerOf(SaslAuthenticate, () => ({
  errorCode: ErrorCode.ILLEGAL_SASL_STATE,
  errorMessage: 'SaslAuthenticate request received after successful authentication',
  authBytes: Buffer.alloc(0),
}));
