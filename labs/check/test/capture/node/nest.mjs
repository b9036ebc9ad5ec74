// With the argument `send`, emits an event. Otherwise it is the NestJS microservice that handles it.
import 'reflect-metadata';
import { Controller, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ClientProxyFactory, EventPattern, Transport } from '@nestjs/microservices';
import { lastValueFrom } from 'rxjs';

class Orders {
  async handle({ order }) {
    await fetch(`${process.env.API_URL}/charges`, { method: 'POST', body: order.id });
  }
}
class Billing {}
EventPattern('order.paid')(Orders.prototype, 'handle', Object.getOwnPropertyDescriptor(Orders.prototype, 'handle'));
Controller()(Orders);
Module({ controllers: [Orders] })(Billing);

const settings = { transport: Transport.RMQ, options: { urls: [process.env.AMQP_URL], queue: 'orders' } };
if (process.argv[2] === 'send') {
  const client = ClientProxyFactory.create(settings);
  await lastValueFrom(client.emit('order.paid', { order: { id: crypto.randomUUID() } }));
  await client.close();
} else await (await NestFactory.createMicroservice(Billing, settings)).listen();
