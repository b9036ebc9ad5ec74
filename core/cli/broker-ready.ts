import { channel } from 'node:diagnostics_channel';

/**
 * Published once, when this process's broker accepts connections. The start image and its launcher share no module, so
 * they use a channel.
 */
export const brokerReady = channel('mqlab.broker.ready');
