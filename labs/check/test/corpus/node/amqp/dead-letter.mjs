// Correct: charges each order once, or rejects it to a dead-letter exchange.
import { acknowledging, charge, consume, deadLetters, open } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertExchange('shop', 'topic');
await channel.assertQueue('orders', await deadLetters(channel));
await channel.bindQueue('orders', 'shop', 'order.*');
await consume(
  channel,
  acknowledging(channel, charge, (message) => channel.reject(message, false)),
);
