/** @deprecated Use `kit/application/recorded-clients.ts`. */
export { recordedClient, type Watch } from '../../kit/application/recorded-clients.ts';
