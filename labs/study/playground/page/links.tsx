/** Draws the links that currently carry records. A click on a link disconnects it, or reconnects it. */
import { useContext, useLayoutEffect, useRef } from 'preact/hooks';
import { type Command, PRODUCER } from '../plan.ts';
import type { PlaySnapshot } from '../snapshot.ts';
import { ControlsContext } from './controls.tsx';
import { nameOf } from './describe-event.ts';
import { arrowPath, type Link, linePath, routeOf, toward } from './routes.ts';
import { useWords } from './words.ts';

type DrawnLink = Link & {
  /** The end whose process cannot use the link. */
  readonly brokenAt: string | undefined;
  readonly onClick: Extract<Command, { do: string; who: string }> | undefined;
};

function linksOf({ nodes, partitions, producer, consumers }: PlaySnapshot): DrawnLink[] {
  const states = new Map([
    ...nodes.map(({ id, state }) => [String(id), state] as const),
    ...consumers.map(({ name, state }) => [name, state] as const),
    [PRODUCER, producer.state],
  ]);
  /** `owner` is the end that opens the connection. */
  const link = (kind: Link['kind'], from: string, to: string, owner: string): DrawnLink => {
    // A disconnected broker is cut off from the other nodes, but clients can still reach it.
    const isCut = (end: string): boolean => states.get(end) === 'cut' && (kind === 'replicate' || end === owner);
    const brokenAt = [to, from].find((end) => isCut(end) || !['up', 'cut'].includes(states.get(end)!));
    const canJoin = brokenAt !== undefined && isCut(brokenAt);
    const onClick =
      brokenAt === undefined
        ? ({ do: 'cut', who: owner } as const)
        : canJoin
          ? ({ do: 'join', who: brokenAt } as const)
          : undefined;
    return { kind, from, to, brokenAt, onClick };
  };
  const links = [
    ...producer.targets.map(({ node }) => link('produce', PRODUCER, String(node), PRODUCER)),
    ...partitions.flatMap(({ leader, replicas }) =>
      replicas
        .filter(({ node }) => leader !== null && node !== leader)
        .map(({ node }) => link('replicate', String(leader), String(node), String(node))),
    ),
    ...consumers.flatMap(({ name, sources }) => sources.map(({ node }) => link('fetch', String(node), name, name))),
    { kind: 'write', from: 'group', to: 'database', brokenAt: undefined, onClick: undefined } as const,
  ];
  // Links share segments, so the working ones are drawn on top.
  return [...new Map(links.map((each) => [`${each.from} ${each.to}`, each])).values()].sort(
    (a, b) => Number(a.brokenAt === undefined) - Number(b.brokenAt === undefined),
  );
}

export function Links({ snapshot }: { snapshot: PlaySnapshot }) {
  const words = useWords();
  const controls = useContext(ControlsContext);
  const svg = useRef<SVGSVGElement>(null);
  const links = linksOf(snapshot);
  // The paths are set after layout, when the positions of the boxes are known.
  useLayoutEffect(() => {
    const diagram = svg.current!.parentElement!;
    const draw = (): void => {
      for (const [at, link] of links.entries()) {
        const points = routeOf(diagram, link);
        if (points.length === 0) continue;
        const [hit, line, mark] = svg.current!.children[at]!.querySelectorAll('path');
        for (const path of [hit!, line!]) path.setAttribute('d', linePath(points));
        const [end, next] = link.brokenAt === link.from ? points : points.toReversed();
        const cross = `M${toward(end!, next!, 11)}m-4-4l8 8m0-8l-8 8`;
        mark!.setAttribute('d', link.brokenAt === undefined ? arrowPath(points) : cross);
      }
    };
    draw();
    const observer = new ResizeObserver(draw);
    observer.observe(diagram);
    return () => observer.disconnect();
  });
  // The buttons on the boxes offer the same commands to the keyboard.
  return (
    <svg class="links" ref={svg} aria-hidden="true">
      {links.map(({ kind, from, to, brokenAt, onClick }) => {
        const command = controls === null ? undefined : onClick;
        return (
          // biome-ignore lint/a11y/noStaticElementInteractions: see above
          <g
            key={`${from} ${to}`}
            class={command && 'clickable'}
            data-link={brokenAt === undefined ? kind : 'broken'}
            data-ends={`${from} ${to}`}
            onClick={() => command && controls!.run(command)}
          >
            {command && (
              <title>{words.labeled(words.actions[command.do as 'cut' | 'join'], nameOf(command.who, words))}</title>
            )}
            <path class="hit" />
            <path class="line" />
            <path class="mark" />
          </g>
        );
      })}
    </svg>
  );
}
