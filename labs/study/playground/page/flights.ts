/**
 * Moves records along the diagram's links. Each flight stands for an event of the simulation. It starts while the
 * diagram still shows the state before the event, and the new state is drawn when it lands.
 */
import { shortValue } from '@mqlab/reports/cluster-view/short.ts';
import { PRODUCER } from '../plan.ts';
import type { PlayEvent, PlaySnapshot } from '../snapshot.ts';
import { chipsIn, prefersStillness } from './animate.ts';
import { boxOf, centerOf, distance, type Link, type Point, routeOf } from './routes.ts';

const FLIGHTS_MAX = 12;
/** The records of a batch follow each other by this share of the flight time. */
const STAGGER = 0.06;

/** A response travels its link backward. */
type Flight = Link & { readonly partition?: number | undefined; readonly response?: 'ack' | 'error' };

function flightOf({ kind, who, partition }: PlayEvent, value: string, snapshot: PlaySnapshot): Flight | null {
  const to = String(who);
  const holder = snapshot.partitions.find(({ replicas }) =>
    replicas.some(({ records }) => records?.some((record) => record.value === value)),
  );
  switch (kind) {
    case 'stored':
      return { kind: 'produce', from: PRODUCER, to, partition };
    case 'copied':
      return { kind: 'replicate', from: String(snapshot.partitions[partition!]?.leader), to, partition };
    case 'acknowledged':
    case 'refused': {
      if (snapshot.settings.acks === '0') return null;
      const stored = snapshot.happenings.findLast((event) => event.kind === 'stored' && event.values!.includes(value));
      const broker = stored?.who ?? (snapshot.partitions.length === 1 ? snapshot.partitions[0]!.leader : null);
      return { kind: 'produce', from: PRODUCER, to: String(broker), response: kind === 'refused' ? 'error' : 'ack' };
    }
    case 'received': {
      const sources = snapshot.consumers.find(({ name }) => name === who)?.sources;
      return { kind: 'fetch', from: String(sources?.find((each) => each.partition === holder?.partition)?.node), to };
    }
    case 'paid':
    case 'paid-before':
    case 'unpayable':
      return { kind: 'write', from: 'group', to: 'database' };
    default:
      return null;
  }
}

const chipIn = (box: Element | null, value: string) =>
  box && chipsIn(box).findLast((chip) => chip.dataset.value === value);

function fly(
  diagram: Element,
  flight: Flight,
  value: string,
  place: number,
  durationMs: number,
): Animation | undefined {
  const route = routeOf(diagram, flight);
  if (route.length === 0) return undefined;
  const { from, to, partition, response } = flight;
  const source = chipIn(boxOf(diagram, from), value);
  const chip = document.createElement('i');
  chip.textContent = response === undefined ? shortValue(value) : response === 'ack' ? 'ack' : '✕';
  chip.className = `${response === undefined ? (source?.className ?? 'chip') : response} in-flight`;
  chip.setAttribute('aria-hidden', 'true');
  const box = boxOf(diagram, to)!;
  const target = box.querySelectorAll(`[data-partition="${partition}"] .slot`)[place] ?? box.querySelector('.chips');
  const centers = (element: Element | null | undefined): Point[] => (element ? [centerOf(diagram, element)] : []);
  const points =
    response === undefined
      ? [...centers(source), ...route, ...centers(target)]
      : [...route.reverse(), ...centers(source)];
  const traveled = points.map((_, at) =>
    points.slice(1, at + 1).reduce((sum, point, i) => sum + distance(points[i]!, point), 0),
  );
  const keyframes = points.map(([x, y], at) => ({
    transform: `translate(${x}px, ${y}px) translate(-50%, -50%)`,
    offset: traveled[at]! / (traveled.at(-1) || 1),
  }));
  diagram.append(chip);
  const delay = durationMs * STAGGER * Math.min(place, 5);
  const animation = chip.animate(keyframes, {
    delay,
    duration: durationMs - delay,
    easing: 'ease-in-out',
    fill: 'both',
  });
  animation.onfinish = animation.oncancel = () => chip.remove();
  return animation;
}

/** A truncated record shrinks away. */
function vanish(chip: HTMLElement | null | undefined, durationMs: number): Animation | undefined {
  return chip?.animate([{ transform: 'scale(1.3)' }, { transform: 'scale(0)' }], {
    duration: durationMs,
    easing: 'ease-in',
  });
}

/** Starts the flights of `events`, which lead to `snapshot`. There are none if the reader prefers reduced motion. */
export function launchFlights(
  diagram: Element,
  events: readonly PlayEvent[],
  snapshot: PlaySnapshot,
  durationMs: number,
): Animation[] {
  if (prefersStillness()) return [];
  return events
    .flatMap((event) => (event.values ?? []).map((value, place) => ({ event, value, place })))
    .filter(({ event }) => event.kind !== 'sent')
    .slice(0, FLIGHTS_MAX)
    .flatMap(({ event, value, place }) => {
      if (event.kind === 'cut-back') return vanish(chipIn(boxOf(diagram, String(event.who)), value), durationMs) ?? [];
      const flight = flightOf(event, value, snapshot);
      return (flight && fly(diagram, flight, value, place, durationMs)) ?? [];
    });
}
