import { NotControllerError } from '../../controller/decision-queue.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { Envelope } from '../../protocol/messages/58-envelope.ts';
import { frameOf, hostOf, readPrincipal } from '../controller-link/envelope.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';

/**
 * Envelope 0, on controllers: a client request forwarded by a broker (KIP-590). It is handled as if the client had sent
 * it directly.
 */
export const envelopeHandler = nodeHandlerOf(
  Envelope,
  async (node, { requestData, requestPrincipal, clientHostAddress }, call) => {
    const refused = (errorCode: number) => ({ responseData: null, errorCode });
    if (!node.controller.isActive) return refused(ErrorCode.NOT_CONTROLLER);
    const from = {
      remote: { ...call.connection.remote, host: hostOf(clientHostAddress) },
      local: call.connection.local,
      principal: requestPrincipal === null ? call.connection.principal : readPrincipal(requestPrincipal),
      whenClosed: (listener: () => void) => call.connection.whenClosed(listener),
    };
    try {
      const reply = await node.handleForwarded(Buffer.from(requestData), from);
      if (reply.kind !== 'send') return refused(ErrorCode.INVALID_REQUEST);
      return { responseData: frameOf(reply.parts), errorCode: ErrorCode.NONE };
    } catch (error) {
      if (!(error instanceof NotControllerError)) throw error;
      return refused(ErrorCode.NOT_CONTROLLER);
    }
  },
);
