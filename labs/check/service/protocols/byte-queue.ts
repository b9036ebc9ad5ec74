/** Appends in amortized constant time. Consumed bytes are never overwritten, so requests can be views of them. */
export class ByteQueue {
  bytes: Buffer = Buffer.alloc(0);
  /** The unused memory that follows `bytes`. */
  #spareBytes = 0;

  append(chunk: Buffer): void {
    const length = this.bytes.length + chunk.length;
    if (this.bytes.length === 0) {
      this.bytes = chunk;
      this.#spareBytes = 0;
      return;
    }
    if (chunk.length > this.#spareBytes) {
      const grown = Buffer.alloc(2 * length);
      this.#spareBytes = grown.length - this.bytes.copy(grown);
      this.bytes = grown.subarray(0, this.bytes.length);
    }
    this.bytes = Buffer.from(this.bytes.buffer, this.bytes.byteOffset, length);
    chunk.copy(this.bytes, length - chunk.length);
    this.#spareBytes -= chunk.length;
  }

  consume(size: number): void {
    this.bytes = this.bytes.subarray(size);
  }
}
