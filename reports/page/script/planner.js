// Renders the capacity planner whenever it is shown, because its URL holds its inputs.
for (const section of document.querySelectorAll('.planner')) {
  const showPlanner = async () => (await engine.view()).showPlanner(section);
  section.addEventListener('shown', showPlanner);
  // The initial section was shown before this listener was added.
  if (section.classList.contains('on')) showPlanner();
}
