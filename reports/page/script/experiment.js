// Renders a lab's controls while its report is shown. Leaving the report stops their workers.
for (const section of document.querySelectorAll('.experiment')) {
  let view;
  const update = async () => {
    const isShown = () => section.closest('.view').classList.contains('on');
    if (isShown()) view ??= engine.view();
    (await view)?.showExperiment(section, engine, isShown());
  };
  addEventListener('hashchange', update);
  update();
}
