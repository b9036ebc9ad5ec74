/** Animates records as they move between processes. The animation is cosmetic and honors `prefers-reduced-motion`. */
import type { PlayEvent } from '../snapshot.ts';

const DURATION_MS = 420;
export const ANIMATIONS_MAX = 8;

/** Animates the records of new events. Call it after the scene has been rendered. */
export function animateEvents(scene: Element, events: readonly PlayEvent[]): void {
  const moves = events.flatMap((event) => {
    const [from, to] = routeOf(event).map((selector) => scene.querySelector(selector));
    return from && to ? (event.values ?? []).map((value) => ({ from, to, value })) : [];
  });
  for (const { from, to, value } of moves.slice(0, ANIMATIONS_MAX)) {
    const chipIn = (parent: Element) => chipsIn(parent).findLast((chip) => chip.dataset.value === value);
    const target = chipIn(to);
    if (target !== undefined) animateMove(scene, chipIn(from) ?? from, target);
  }
}

/** The selectors of the source and the destination, or an empty list if no record moves. */
function routeOf({ kind, who, partition = 0 }: PlayEvent): string[] {
  const leader = `.node:has(.log[data-partition="${partition}"][data-leads])`;
  const node = `.node[data-node="${who}"]`;
  const consumer = `.consumer[data-who="${who}"]`;
  const routes: Partial<Record<PlayEvent['kind'], string[]>> = {
    stored: ['.shop', node],
    copied: [leader, node],
    received: [leader, consumer],
    paid: [consumer, '.payments'],
  };
  return routes[kind] ?? [];
}

export function chipsIn(parent: Element): HTMLElement[] {
  return [...parent.querySelectorAll<HTMLElement>('.chip[data-value]')];
}

/** Moves a copy of the chip `to` from `from` to its position. `scene` must contain both. */
export function animateMove(scene: Element, from: Element, to: HTMLElement): void {
  if (matchMedia('(prefers-reduced-motion: reduce)').matches) return;
  const start = from.getBoundingClientRect();
  const end = to.getBoundingClientRect();
  const origin = scene.getBoundingClientRect();
  const copy = to.cloneNode(true) as HTMLElement;
  copy.setAttribute('aria-hidden', 'true');
  copy.classList.add('flying');
  delete copy.dataset.value;
  copy.style.cssText = `left:${end.left - origin.left}px;top:${end.top - origin.top}px;width:${end.width}px;height:${end.height}px`;
  scene.append(copy);
  const x = start.left + start.width / 2 - end.left - end.width / 2;
  const y = start.top + start.height / 2 - end.top - end.height / 2;
  const animation = copy.animate([{ transform: `translate(${x}px, ${y}px)` }, { transform: 'none' }], {
    duration: DURATION_MS,
    easing: 'cubic-bezier(0.3, 0, 0.2, 1)',
  });
  to.animate([{ opacity: 0 }, { opacity: 0 }], { duration: DURATION_MS });
  animation.onfinish = animation.oncancel = () => copy.remove();
}
