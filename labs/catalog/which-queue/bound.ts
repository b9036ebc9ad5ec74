/** Rejects with `late` on timeout. The work continues, and a later failure is ignored. */
export async function within<T>(
  msMax: number,
  running: Promise<T>,
  late = `timed out after ${msMax / 1000} s`,
): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const over = new Promise<never>((_resolve, reject) => {
    timer = setTimeout(() => reject(new Error(late)), msMax);
  });
  running.catch(() => {});
  try {
    return await Promise.race([running, over]);
  } finally {
    clearTimeout(timer);
  }
}
