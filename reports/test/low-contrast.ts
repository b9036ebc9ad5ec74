/**
 * A script that returns the texts with a contrast below 4.5, or below 3 for large text. It is a string, because this
 * file has no DOM types.
 */
export const lowContrast = `(() => {
  // Drawn and read back, for a style may name a colour in many ways.
  const canvas = Object.assign(document.createElement('canvas'), { width: 1, height: 1 }).getContext('2d', { willReadFrequently: true });
  const known = new Map();
  const parse = (color) => {
    if (!known.has(color)) {
      canvas.clearRect(0, 0, 1, 1);
      canvas.fillStyle = color;
      canvas.fillRect(0, 0, 1, 1);
      known.set(color, [...canvas.getImageData(0, 0, 1, 1).data]);
    }
    return known.get(color);
  };
  const luminance = ([r, g, b]) => [r, g, b]
    .map((v) => v / 255).map((v) => (v <= 0.03928 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4))
    .reduce((sum, v, i) => sum + v * [0.2126, 0.7152, 0.0722][i], 0);
  const behind = (element) => {
    for (let at = element; at !== null; at = at.parentElement) {
      const color = parse(getComputedStyle(at).backgroundColor);
      if (color[3] === 255) return color;
    }
    return parse(getComputedStyle(document.body).backgroundColor);
  };
  const found = [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const element = walker.currentNode.parentElement;
    if (walker.currentNode.data.trim() === '' || element.closest('script,style,title')) continue;
    const style = getComputedStyle(element);
    const inChart = element.closest('svg') !== null;
    const ink = parse(inChart ? style.fill : style.color);
    // text on a bar, badge or cell stands on a colour of the chart: theme.test.ts looks after those
    if (inChart && ['#ffffff', '#fefefe', '#1f2934'].includes(element.getAttribute('fill'))) continue;
    const [a, b] = [luminance(ink), luminance(behind(element))].sort((x, y) => y - x);
    const size = parseFloat(style.fontSize);
    if ((a + 0.05) / (b + 0.05) < (size >= 24 ? 3 : 4.5)) found.push(element.tagName + ': ' + walker.currentNode.data.trim().slice(0, 40) + ' ' + ((a + 0.05) / (b + 0.05)).toFixed(2));
  }
  return [...new Set(found)];
})()`;
