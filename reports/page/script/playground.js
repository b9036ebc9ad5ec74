// Starts the playground when it is first shown.
(() => {
  const sections = [...document.querySelectorAll('.playground')];
  let playground;
  for (const section of sections)
    section.addEventListener('shown', async () => {
      playground ??= engine.view().then(({ openPlayground }) => openPlayground({ sections, engine, storage }));
      (await playground).show(section);
    });
  addEventListener('hashchange', async () => {
    if (!sections.some((section) => section.classList.contains('on'))) (await playground)?.controller.suspend();
  });
  // The initial section was shown before this listener was added.
  document.querySelector('.playground.on')?.dispatchEvent(new CustomEvent('shown'));
})();
