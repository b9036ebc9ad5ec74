// The file format. An entry is one line: a checksum of eight hexadecimal digits, a space, and JSON.
const { crc32, disk } = require('./machine.cjs');

const checksumOf = (json) => crc32(json).toString(16).padStart(8, '0');

/** Returns the number of bytes written. */
function appendEntry(file, entry) {
  const json = JSON.stringify(entry);
  const line = Buffer.from(`${checksumOf(json)} ${json}\n`);
  disk.append(file, line);
  return line.length;
}

/** Returns each entry with its size in bytes, up to the first one that is incomplete or damaged. */
function decode(bytes) {
  const entries = [];
  for (let start = 0, end; (end = bytes.indexOf('\n', start)) >= 0; start = end + 1) {
    const json = bytes.subarray(start + 9, end);
    if (bytes.toString('latin1', start, start + 9) !== `${checksumOf(json)} `) break;
    entries.push({ entry: JSON.parse(json), size: end + 1 - start });
  }
  return entries;
}

/** Like `decode` for a whole file. Removes a torn tail, which would hide the entries that are appended after it. */
function recoverEntries(file) {
  const entries = decode(disk.read(file));
  const validBytes = entries.reduce((sum, { size }) => sum + size, 0);
  disk.truncate(file, validBytes);
  // After a kill, the last entries may be only in the page cache.
  disk.fsync(file);
  return entries;
}

module.exports = { appendEntry, decode, recoverEntries };
