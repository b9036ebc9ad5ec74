/** Why a check on RabbitMQ cannot continue. Each reason is the rest of a sentence about the service. */
import { AmqpError } from './fields.ts';

export class Refusal extends Error {}

export function reasonOf(error: unknown): string {
  const { message } = error as Error;
  if (error instanceof Refusal) return message;
  return `${error instanceof AmqpError ? 'has traffic that mqlab cannot read' : 'could not be served'}. ${message}`;
}
