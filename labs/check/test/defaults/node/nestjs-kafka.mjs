import { Transport } from '@nestjs/microservices';
import { follows, listen, record } from './nestjs.mjs';

const client = { brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') };
const options = { client, ...(follows('nest-from-beginning') && { subscribe: { fromBeginning: true } }) };
await listen('orders', record, { transport: Transport.KAFKA, options });
