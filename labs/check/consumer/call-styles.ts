import { types } from 'node:util';

/** Remembers which methods return a promise. A fault before a call must know this without making the call. */
export class CallStyles {
  readonly #byFunction = new WeakMap<object, boolean>();
  /** For clients that create their methods again for each call. */
  readonly #byPath = new Map<string, boolean>();

  isAsync(method: object, path: string): boolean | undefined {
    return types.isAsyncFunction(method) || (this.#byFunction.get(method) ?? this.#byPath.get(path));
  }

  learn(method: object, path: string, isAsync: boolean): void {
    this.#byFunction.set(method, isAsync);
    this.#byPath.set(path, isAsync);
  }
}
