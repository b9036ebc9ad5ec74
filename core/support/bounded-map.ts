/** A map that forgets the entry that was set longest ago once it has more than `sizeMax`. Reading changes no order. */
export class BoundedMap<Key, Value> extends Map<Key, Value> {
  readonly #sizeMax: number;

  constructor(sizeMax: number) {
    super();
    this.#sizeMax = sizeMax;
  }

  override set(key: Key, value: Value): this {
    this.delete(key);
    super.set(key, value);
    if (this.size > this.#sizeMax) this.delete(this.keys().next().value!);
    return this;
  }

  /** Returns the value of `key`, which is computed if it is missing, and makes it the newest entry. */
  cached(key: Key, compute: () => Value): Value {
    const value = this.get(key) ?? compute();
    this.set(key, value);
    return value;
  }
}
