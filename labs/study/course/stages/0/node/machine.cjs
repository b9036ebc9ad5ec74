// Your node's disk, timers and network. They belong to mqlab, which you reach through stdin and stdout.
// You do not need to change this file. Everything is synchronous: use no promises, real files or real timers.
const { readFileSync, readSync, writeSync } = require('node:fs');
const { createRequire, runMain } = require('node:module');
const { StringDecoder } = require('node:string_decoder');
const { compileFunction } = require('node:vm');

// Stdout carries the protocol, so your messages go to stderr. A failed check shows them.
console.log = console.info = console.debug = (...values) => console.error(...values);

const disk = {
  /** Appends a string or a Buffer, and creates the file if needed. */
  append: (file, data) => command({ type: 'append', file, data: Buffer.from(data).toString('base64') }),
  /** Returns a Buffer, by default of the whole file. A missing file is empty. */
  read: (file, position = 0, length = Number.MAX_SAFE_INTEGER) =>
    Buffer.from(call({ type: 'read', file, position, length }).data, 'base64'),
  /** Makes the file's contents survive a power failure. */
  fsync: (file) => command({ type: 'fsync', file }),
  truncate: (file, size) => command({ type: 'truncate', file, size }),
  rename: (file, to) => command({ type: 'rename', file, to }),
  delete: (file) => command({ type: 'delete', file }),
  /** Returns the size of each file, by name. */
  list: () => call({ type: 'list' }).files,
};

/** Responds to a request, now or during a later event. An error is `{ error: 'NAME' }`. */
function reply(request, fields = {}) {
  command({ ...fields, type: 'reply', id: request.id });
}

/** Calls `callback` once, after `ms` milliseconds and after the events that are waiting then. */
function after(ms, callback) {
  const name = String(++timerCount);
  timers.set(name, callback);
  command({ type: 'timer', name, ms });
}

/** Sends any JSON value to another node, which receives it as the `body` of a `message` event. */
function send(to, body) {
  command({ type: 'send', to, body });
}

/** The CRC-32 of a string or a Buffer, as an unsigned integer. */
function crc32(data) {
  const bytes = Buffer.from(data);
  let crc = -1;
  for (let at = 0; at < bytes.length; at++) crc = CRC_TABLE[(crc ^ bytes[at]) & 0xff] ^ (crc >>> 8);
  return ~crc >>> 0;
}

/** Creates your broker. For each event, calls its method that has the name of the event's type. */
function run(Broker) {
  try {
    serve(Broker);
  } catch (error) {
    if (!hasCrashed) throw error;
  }
  hasCrashed = false;
  command({ type: 'done', id: 0 });
  flush();
  if (isReloaded) throw RELOAD;
  // After a simulated crash, load your code again. That is faster than starting a process.
  require.extensions['.cjs'] = loadCompiled;
  for (isReloaded = true; ;) {
    timers.clear();
    timerCount = 0;
    for (const name of Object.keys(globalThis)) if (!globals.has(name)) delete globalThis[name];
    for (const path of Object.keys(require.cache)) if (path !== __filename) delete require.cache[path];
    try {
      return runMain();
    } catch (error) {
      if (error !== RELOAD) throw error;
    }
  }
}

/** Runs a module again, without compiling it again. */
function loadCompiled(module, filename) {
  const { exports, path } = module;
  const scope = { exports, require: createRequire(filename), module, __filename: filename, __dirname: path };
  if (!compiled.has(filename))
    compiled.set(filename, compileFunction(readFileSync(filename, 'utf8'), Object.keys(scope), { filename }));
  compiled.get(filename).apply(exports, Object.values(scope));
}

function serve(Broker) {
  let event = receive();
  // The first event has been read, so the constructor can already use the disk.
  const broker = new Broker();
  for (; ; event = call({ type: 'done', id: event.id, reloads: event.id === 1 || undefined })) {
    // Look in the class, so that a field such as `this.role` does not hide the method.
    const handler = event.type === 'timer' ? timers.get(event.name) : Broker.prototype[event.type];
    timers.delete(event.name);
    if (handler === undefined) reply(event, { error: 'UNSUPPORTED' });
    else if (handler.call(broker, event) instanceof Promise) throw new Error(`${event.type} must not be async`);
  }
}

const CRC_TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? 0xedb88320 ^ (crc >>> 1) : crc >>> 1;
  return crc;
});
const RELOAD = Symbol('reload');
const globals = new Set(Object.keys(globalThis));
const compiled = new Map();
const decoder = new StringDecoder();
const timers = new Map();
const buffer = Buffer.alloc(65536);
let isReloaded = false;
let hasCrashed = false;
let timerCount = 0;
let output = '';

function command(fields) {
  if (hasCrashed) throw RELOAD;
  output += `${JSON.stringify(fields)}\n`;
  if (output.length > buffer.length) flush();
}

function call(fields) {
  command(fields);
  flush();
  return receive();
}

function flush() {
  const bytes = Buffer.from(output);
  output = '';
  for (let at = 0; at < bytes.length;) {
    try {
      at += writeSync(1, bytes, at);
    } catch (error) {
      // Any use of process.stdout makes the pipe non-blocking.
      if (error.code !== 'EAGAIN') throw error;
    }
  }
}

/** mqlab writes one line, and then waits. */
function receive() {
  let text = '';
  for (let length = 0; length === 0 || buffer[length - 1] !== 0x0a;) {
    length = readSync(0, buffer);
    if (length === 0) process.exit(0);
    text += decoder.write(buffer.subarray(0, length));
  }
  const line = JSON.parse(text);
  hasCrashed = line.type === 'reload';
  if (hasCrashed) throw RELOAD;
  return line;
}

module.exports = { disk, reply, after, send, crc32, run };
