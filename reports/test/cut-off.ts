/**
 * A script that shows each view with everything expanded, and returns the texts that are cut off at the side. Only code
 * may need scrolling. It is a string, because this file has no DOM types.
 */
export const cutOff = `(() => {
  const root = document.documentElement;
  const range = document.createRange();
  const found = [];
  const frameOf = (element) =>
    element === root || getComputedStyle(element).overflowX !== 'visible' ? element : frameOf(element.parentElement);
  for (const details of document.querySelectorAll('details')) details.open = true;
  for (const view of document.querySelectorAll('.view')) {
    document.querySelector('.view.on').classList.remove('on');
    view.classList.add('on');
    root.dataset.language = view.lang;
    view.dispatchEvent(new CustomEvent('shown'));
    const name = view.id || view.querySelector('[id]').id;
    if (root.scrollWidth > root.clientWidth) found.push(name + ': the page scrolls sideways');
    for (const chart of view.querySelectorAll('.picture'))
      if (chart.scrollWidth > chart.clientWidth + 1) found.push(name + ': a chart scrolls sideways');
    const walker = document.createTreeWalker(view, NodeFilter.SHOW_TEXT);
    while (walker.nextNode()) {
      const { data, parentElement: element } = walker.currentNode;
      if (data.trim() === '') continue;
      range.selectNode(walker.currentNode);
      const text = range.getBoundingClientRect();
      if (text.width === 0) continue;
      const frame = frameOf(element);
      if (element.closest('pre, td.command') && getComputedStyle(frame).overflowX === 'auto') continue;
      const { left, right, width } = frame.getBoundingClientRect();
      // A frame of one pixel holds text for screen readers.
      if (width > 1 && (text.left < left - 1 || text.right > right + 1)) found.push(name + ': ' + data.slice(0, 60));
    }
  }
  return found;
})()`;
