/** Animates records as they move through a story. The animation is cosmetic and honors `prefers-reduced-motion`. */

const DURATION_MS = 420;
export const ANIMATIONS_MAX = 8;

export const prefersStillness = (): boolean => matchMedia('(prefers-reduced-motion: reduce)').matches;

export function chipsIn(parent: Element): HTMLElement[] {
  return [...parent.querySelectorAll<HTMLElement>('.chip[data-value]')];
}

/** Moves a copy of the chip `to` from `from` to its position. `scene` must contain both. */
export function animateMove(scene: Element, from: Element, to: HTMLElement): void {
  if (prefersStillness()) return;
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
