/** @deprecated Use `@mqlab/core/faults/link/`. The old deep imports of the labs' proxies resolve to this file. */
export { AppLink, type LinkDirection } from '@mqlab/core/faults/link/app-link.ts';
export { FULL_SPEED, type LaneSpeed } from '@mqlab/core/faults/link/lane.ts';
export { type ProxyAddress, TcpProxy } from '@mqlab/core/faults/link/tcp-proxy.ts';
