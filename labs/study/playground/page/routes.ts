/**
 * The geometry of the diagram's links. CSS lays out the boxes, and a route is measured from their positions, so the
 * same code serves the wide layout and the stacked one. Coordinates are pixels from the diagram's top left corner.
 */
export type Point = readonly [x: number, y: number];
type LinkKind = 'produce' | 'replicate' | 'fetch' | 'write';
/** `from` and `to` are the `data-box` names of the ends. */
export type Link = { readonly kind: LinkKind; readonly from: string; readonly to: string };

const CORNER_PX = 9;
const ARROW_PX = 5;

export const boxOf = (diagram: Element, name: string): Element | null => diagram.querySelector(`[data-box="${name}"]`);

function rectOf(diagram: Element, element: Element) {
  const origin = diagram.getBoundingClientRect();
  const { x, y, width, height } = element.getBoundingClientRect();
  const [left, top] = [Math.round(x - origin.x), Math.round(y - origin.y)];
  return { left, top, right: left + width, bottom: top + height, x: left + width / 2, y: top + height / 2 };
}

export function centerOf(diagram: Element, element: Element): Point {
  const { x, y } = rectOf(diagram, element);
  return [x, y];
}

/** The corners of a link, or an empty list if one of its ends is not drawn. */
export function routeOf(diagram: Element, { kind, from, to }: Link): Point[] {
  const ends = [boxOf(diagram, from), boxOf(diagram, to)];
  if (!ends[0] || !ends[1]) return [];
  const [a, b] = [rectOf(diagram, ends[0]), rectOf(diagram, ends[1])];
  const isStacked = b.left < a.right;
  /** A route with one vertical segment at `x`. */
  const via = (start: Point, x: number, end: Point): Point[] => [start, [x, start[1]], [x, end[1]], end];
  switch (kind) {
    case 'produce': {
      const end: Point = [b.left, b.top + 20];
      if (isStacked) return [[a.left + 8, a.bottom], [a.left + 8, end[1]], end];
      return via([a.right, Math.min(end[1], a.bottom - 20)], a.right + 18, end);
    }
    case 'replicate':
      return via([a.left, a.bottom - 30], a.left - 22, [b.left, b.bottom - 30]);
    case 'fetch':
      if (isStacked) return via([a.right, a.y], a.right + 12, [b.right, b.y]);
      return via([a.right, Math.abs(a.y - b.y) < 20 ? b.y : a.y], a.right + 20, [b.left, b.y]);
    case 'write':
      return [
        [a.x, a.bottom],
        [a.x, b.top],
      ];
  }
}

export const distance = (a: Point, b: Point): number => Math.hypot(b[0] - a[0], b[1] - a[1]);

/** The point that is `px` from `a` in the direction of `b`, but at most halfway. */
export function toward(a: Point, b: Point, px: number): Point {
  const share = Math.min(0.5, px / (distance(a, b) || 1));
  return [a[0] + (b[0] - a[0]) * share, a[1] + (b[1] - a[1]) * share];
}

/** SVG path data with rounded corners. */
export function linePath(points: readonly Point[]): string {
  const corners = points.slice(1, -1).map((corner, at) => {
    return `L${toward(corner, points[at]!, CORNER_PX)}Q${corner} ${toward(corner, points[at + 2]!, CORNER_PX)}`;
  });
  return `M${points[0]}${corners.join('')}L${points.at(-1)}`;
}

/** SVG path data of the arrowhead at the end of a route. */
export function arrowPath(points: readonly Point[]): string {
  const [before, tip] = [points.at(-2)!, points.at(-1)!];
  const [dx, dy] = [Math.sign(tip[0] - before[0]) * ARROW_PX, Math.sign(tip[1] - before[1]) * ARROW_PX];
  return `M${tip}l${-1.6 * dx - dy} ${-1.6 * dy - dx}l${2 * dy} ${2 * dx}z`;
}
