// Runs SQL statements for mqlab. `connections.ts` specifies the protocol.
const { createRequire } = require('node:module');
const { resolve } = require('node:path');
const { createInterface } = require('node:readline');

const Database =
  process.argv[2] === 'libsql' ? createRequire(resolve('package.json'))('libsql') : require('node:sqlite').DatabaseSync;
const connections = new Map();

function run(path, sql) {
  if (sql === '') {
    connections.get(path)?.close();
    connections.delete(path);
    return;
  }
  if (!connections.has(path)) connections.set(path, new Database(path));
  connections.get(path).exec(sql);
}

createInterface({ input: process.stdin }).on('line', (line) => {
  try {
    run(...line.split(',').map((field) => Buffer.from(field, 'hex').toString()));
    console.log('ok');
  } catch (error) {
    console.log(`error ${Buffer.from(error.message).toString('hex')}`);
  }
});
