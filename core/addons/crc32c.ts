import { addon } from './addons.ts';
import { wasmCrc32c } from './wasm-utils.ts';

/** The Castagnoli polynomial, with its bits reversed. */
const POLYNOMIAL = 0x82f63b78;

/** The CRC-32C of `bytes`, unsigned. It is chosen when this module loads, so a call to the addon has no wrapper. */
export const crc32c: (bytes: Uint8Array) => number = addon('@node-rs/crc32')?.crc32c ?? fallback();

function fallback(): typeof crc32c {
  try {
    wasmCrc32c(new Uint8Array(0));
    return wasmCrc32c;
  } catch {
    return tableCrc32c();
  }
}

/** For the browser build, and for a runtime without WebAssembly. */
export function tableCrc32c(): typeof crc32c {
  const table = Int32Array.from({ length: 256 }, (_, byte) => {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? POLYNOMIAL : 0);
    return crc;
  });
  return (bytes) => {
    let crc = -1;
    for (let at = 0; at < bytes.length; at++) crc = table[(crc ^ bytes[at]!) & 0xff]! ^ (crc >>> 8);
    return ~crc >>> 0;
  };
}
