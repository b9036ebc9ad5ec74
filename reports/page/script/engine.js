// Starts programs in a worker. The engine pack is embedded in the page and is unpacked on first use. The worker is
// created from a blob, because a page that was opened from a file cannot load other files.
// biome-ignore lint/correctness/noUnusedVariables: the page's other scripts start programs by it
const engine = (() => {
  const packed = document.getElementById('engine');
  let unpacked;

  /** The pack has one line of JSON with paths and lengths, followed by the file contents. */
  async function unpack() {
    const text = packed.textContent.trim();
    const bytes = Uint8Array.fromBase64?.(text) ?? Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0));
    const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
    const all = new Uint8Array(await new Response(stream).arrayBuffer());
    let at = all.indexOf(10) + 1;
    const files = {};
    for (const [path, length] of JSON.parse(new TextDecoder().decode(all.subarray(0, at))))
      files[path] = all.subarray(at, (at += length));
    const { 'engine.js': script, 'view.js': view, ...others } = files;
    const url = URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
    return { url, script, files: others, view };
  }

  return {
    isAvailable: packed !== null,
    /** The worker's script and its files, for the editor's sandbox. */
    parts: () => (unpacked ??= unpack()),
    /** Returns the exports of the view bundle. */
    async view() {
      const { view } = await (unpacked ??= unpack());
      return new Function(`${new TextDecoder().decode(view)}; return view;`)();
    },
    /** Resolves when the program is running. `onMessage` receives its messages, and `onError` receives error texts. */
    async start(program, { onMessage, onError }) {
      const { url, files } = await (unpacked ??= unpack());
      const worker = new Worker(url, { name: program });
      const end = () => worker.terminate();
      await new Promise((resolve, reject) => {
        worker.onerror = (event) => {
          reject(new Error(event.message));
          onError(event.message);
        };
        worker.onmessage = ({ data }) => {
          if (data.ready) return resolve();
          if ('answer' in data) return onMessage(data.answer);
          reject(new Error(data.error));
          onError(data.error);
        };
        worker.postMessage({ program, files });
      });
      return { post: (question) => worker.postMessage(question), end };
    },
  };
})();
