// Bug: stays up without consuming after its connection or channel has closed. Its HTTP server keeps it alive.
// Fix: exit when either closes.
import amqp from 'amqplib';
import { acknowledging, charge, consume, safe, vital } from '../lib/amqp.mjs';
import { serve } from '../lib/http.mjs';

const watched = (emitter) => (safe ? vital(emitter) : emitter.on('error', console.error));
const connection = watched(await amqp.connect(process.env.AMQP_URL));
const channel = watched(await connection.createChannel());
await channel.assertQueue('orders');
await channel.prefetch(10);
const handle = acknowledging(channel, charge);
await consume(channel, (message) => handle(message).catch(console.error));
serve(() => {});
