/** Ends a run on real processes when it times out or when its background code throws. */
export class RunFailure {
  readonly #failed = Promise.withResolvers<never>();
  #hasRun = false;

  /** Rejects the run. Measurements use a target without a run, and there the error stays uncaught. */
  readonly fail = (error: unknown): void => {
    if (this.#hasRun) this.#failed.reject(error);
    else void Promise.reject(error);
  };

  /** For an error of a fault. Scenarios inject faults in the background, where nothing would receive it. */
  readonly stop = (error: unknown): Promise<never> => {
    if (!this.#hasRun) return Promise.reject(error);
    this.fail(error);
    return new Promise(() => {});
  };

  run<T>(body: () => Promise<T>, msMax: number): Promise<T> {
    this.#hasRun = true;
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(new Error(`the run did not end in ${msMax} ms`)), msMax);
    });
    const running = (async () => body())();
    return Promise.race([running, late, this.#failed.promise]).finally(() => clearTimeout(timer));
  }
}
