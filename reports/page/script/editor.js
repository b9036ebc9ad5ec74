// Loads the lab editor when one of its sections is first shown. A script element also works in a page from a file.
(() => {
  let loading;
  const load = () =>
    new Promise((resolve) => {
      const src = document.querySelector('meta[name=editor]')?.content;
      if (src === undefined) return resolve();
      const script = Object.assign(document.createElement('script'), { src, onload: resolve, onerror: resolve });
      document.head.append(script);
    });
  async function update() {
    const section = document.querySelector('.lab-editor.on');
    if (section !== null && window.mqlabEditor === undefined) {
      const [waiting, missing] = document.getElementById(anchorOf('editor-notes', section.lang)).content.children;
      section.querySelector('.place').replaceChildren(waiting.cloneNode(true));
      await (loading ??= load());
      loading = undefined;
      if (window.mqlabEditor === undefined) section.querySelector('.place').replaceChildren(missing.cloneNode(true));
    }
    await window.mqlabEditor?.showEditor(document.querySelector('.lab-editor.on'), engine, storage);
  }
  document.addEventListener('shown', update, { capture: true });
  update();
})();
