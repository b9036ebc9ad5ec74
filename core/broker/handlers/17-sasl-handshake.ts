import { ErrorCode } from '../../protocol/errors.ts';
import { SaslHandshake } from '../../protocol/messages/17-sasl-handshake.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';

/**
 * SaslHandshake 0–1: only reached on a listener without SASL or after authentication, so it returns an error and no
 * mechanisms.
 */
export const saslHandshakeHandler = nodeHandlerOf(SaslHandshake, () => ({
  errorCode: ErrorCode.ILLEGAL_SASL_STATE,
  mechanisms: [],
}));
