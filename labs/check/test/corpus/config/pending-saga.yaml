topic: orders
env: { PAYMENTS_URL: '{http}' }
services:
  payments: { command: [node, ../node/pending-saga.mjs, payments] }
  bookings: { command: [node, ../node/pending-saga.mjs, bookings] }
