// A table that is too wide for the screen becomes one block per row, because a number that is cut off reads as another.
(() => {
  function stack(table) {
    const headings = [...(table.tHead?.rows[0].cells ?? [])].map((cell) => cell.textContent);
    for (const cell of table.querySelectorAll('td')) cell.dataset.label = headings[cell.cellIndex] ?? '';
    table.classList.add('stacked');
  }

  function fitTables() {
    const tables = [...document.querySelectorAll('.view.on table')];
    for (const table of tables) table.classList.remove('stacked');
    tables.filter((table) => table.scrollWidth > table.parentElement.clientWidth + 1).forEach(stack);
  }

  // These events do not bubble.
  for (const name of ['shown', 'toggle', 'resize']) addEventListener(name, fitTables, { capture: true });
  fitTables();
})();
