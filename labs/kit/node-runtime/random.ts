/** The random functions of `node:crypto` and of the global `crypto`. */

type Done = (error: null, result: unknown) => void;

/** @param later Calls back as the thread pool would. */
export function randomFunctions(random: () => number, later: (callback: () => void) => void) {
  const fill = <View extends ArrayBufferView>(view: View, offset = 0, size?: number): View => {
    const width = (view as { BYTES_PER_ELEMENT?: number }).BYTES_PER_ELEMENT ?? 1;
    const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
    const end = size === undefined ? bytes.length : (offset + size) * width;
    for (let at = offset * width; at < end; at++) bytes[at] = Math.floor(random() * 256);
    return view;
  };
  const withCallback =
    <Given extends unknown[]>(compute: (...given: Given) => unknown) =>
    (...given: unknown[]): unknown => {
      const done = typeof given.at(-1) === 'function' ? (given.pop() as Done) : undefined;
      const result = compute(...(given as Given));
      return done === undefined ? result : later(() => done(null, result));
    };
  const randomBytes = withCallback((size: number) => fill(Buffer.alloc(size)));
  return {
    randomUUID: (): string =>
      'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'.replace(/x/g, () => Math.floor(random() * 16).toString(16)),
    getRandomValues: (view: ArrayBufferView) => fill(view),
    randomFillSync: fill,
    randomFill: withCallback(fill),
    randomBytes,
    pseudoRandomBytes: randomBytes,
    randomInt: withCallback((first: number, second?: number) => {
      const [min, max] = second === undefined ? [0, first] : [first, second];
      if (!(max > min)) throw new RangeError(`The value of "max" must be greater than ${min}. Received ${max}`);
      return min + Math.floor(random() * (max - min));
    }),
  };
}
