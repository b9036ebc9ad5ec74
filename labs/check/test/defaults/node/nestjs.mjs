// The application around each NestJS transport. Its work is one idempotent insert.
import 'reflect-metadata';
import { Controller, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Ctx, EventPattern, Payload } from '@nestjs/microservices';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', console.error);

/** SAFE=1 applies every fix that mqlab prints, and FIXES only those that it lists. */
export const follows = (advice) => process.env.SAFE === '1' || (process.env.FIXES ?? '').split(',').includes(advice);

export async function record({ id }) {
  await pool.query('INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING', [id]);
}

export async function listen(pattern, handler, microservice) {
  class Orders {
    handle(order, context) {
      return handler(order, context);
    }
  }
  class Billing {}
  // JavaScript has no decorator syntax yet.
  Payload()(Orders.prototype, 'handle', 0);
  Ctx()(Orders.prototype, 'handle', 1);
  EventPattern(pattern)(Orders.prototype, 'handle', Object.getOwnPropertyDescriptor(Orders.prototype, 'handle'));
  Controller()(Orders);
  Module({ controllers: [Orders] })(Billing);
  await (await NestFactory.createMicroservice(Billing, microservice)).listen();
}
