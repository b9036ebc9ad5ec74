/** The Host header values that mean the loopback interface. */
const OWN_NAMES = new Set(['localhost', '127.0.0.1', '[::1]']);

/** Whether only this machine can connect to the host. */
export const isLoopback = (host: string): boolean => host === 'localhost' || host === '::1' || /^127\./.test(host);

/** Whether a Host header is a loopback name. Other names that resolve to loopback (DNS rebinding) are not. */
export const isLoopbackName = (host: string): boolean => OWN_NAMES.has(host.replace(/:\d+$/, '').toLowerCase());
