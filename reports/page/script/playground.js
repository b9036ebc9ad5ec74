// Starts the playground when it is first shown.
(() => {
  const sections = [...document.querySelectorAll('.playground')];
  let playground;
  for (const section of sections)
    section.addEventListener('shown', async () => {
      playground ??= engine.view().then(({ openPlayground }) => openPlayground({ sections, engine, storage }));
      const opened = await playground;
      if (section.classList.contains('on')) opened.show(section, linkOf().state);
    });
  addEventListener('hashchange', async () => {
    if (!sections.some((section) => section.classList.contains('on'))) (await playground)?.controller.suspend();
  });
  // The initial section was shown before this listener was added.
  document.querySelector('.playground.on')?.dispatchEvent(new CustomEvent('shown'));
})();

// Runs the demo on the front page while it is visible. The engine is unpacked only after the page has been painted.
(() => {
  const visible = new Set();
  let demo;
  const whenIdle = () => new Promise((resolve) => (window.requestIdleCallback ?? setTimeout)(resolve));
  const current = () => (document.hidden ? null : ([...visible][0] ?? null));
  async function update() {
    if (demo === undefined) await whenIdle();
    if (demo === undefined && current() === null) return;
    // If the browser cannot run the engine, the static outline stays.
    demo ??= engine
      .view()
      .then(({ FrontDemo }) => FrontDemo.start(engine))
      .catch(() => null);
    (await demo)?.show(current());
  }
  const observer = new IntersectionObserver((entries) => {
    for (const { target, isIntersecting } of entries) visible[isIntersecting ? 'add' : 'delete'](target);
    update();
  });
  for (const place of document.querySelectorAll('.demo .place')) observer.observe(place);
  document.addEventListener('visibilitychange', update);
})();
