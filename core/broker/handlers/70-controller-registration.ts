import { ControllerRegistration } from '../../protocol/messages/70-controller-registration.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';

/** ControllerRegistration 0, on the active controller: registers another controller (KIP-919). */
export const controllerRegistrationHandler = nodeHandlerOf(ControllerRegistration, (node, request) =>
  node.controller.registerController(request),
);
