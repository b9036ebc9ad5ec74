/** The diagram below a story: the producers, the brokers with their logs, the consumers, and their side effects. */
import { Chips, ClusterView } from '@mqlab/reports/cluster-view/cluster.tsx';
import type { Narration } from '@mqlab/reports/story/narrate.ts';
import type { StoryScene } from '../snapshot.ts';
import { ANIMATIONS_MAX, animateMove, chipsIn } from './animate.ts';
import { useWords } from './words.ts';

export function StorySceneView({ scene, names }: { scene: StoryScene; names: Pick<Narration, 'people' | 'places'> }) {
  const words = useWords();
  const { people, stores, harmed, nodes, groups } = scene;
  const processes = (areSenders: boolean) =>
    people
      .filter(({ isSender }) => isSender === areSenders)
      .map(({ id, state, inHand }) => (
        <div key={id} class="person" data-state={state}>
          <strong>{names.people[id] ?? id}</strong>
          <span class="state">{words.processStates[state]}</span>
          <Chips records={inHand} />
        </div>
      ));
  const offsets = groups
    .flatMap((group) => group.offsets)
    .map(({ topic, partition, committed }, _, all) => `${all.length > 1 ? `${topic}-${partition}: ` : ''}${committed}`);
  return (
    <div class="story-scene">
      <div class="people">{processes(true)}</div>
      <ClusterView cluster={{ ...scene, nodes: nodes.filter(({ isBroker }) => isBroker) }} harmed={harmed} />
      <div class="right">
        <div class="people">{processes(false)}</div>
        {groups.length > 0 && <p class="group">{words.committedOffsets(offsets)}</p>}
        <div class="people">
          {stores.map(({ kind, rows }) => (
            <div key={kind} class="store">
              <strong>{names.places[kind]}</strong>
              <Chips records={rows} harmed={harmed} />
            </div>
          ))}
        </div>
      </div>
    </div>
  );
}

/** Animates each chip that is not in `before`, from the previous stage that holds the same record. */
export function animateStep(scene: Element, before: readonly HTMLElement[]): void {
  // Producers, brokers, consumers and stores, in that order.
  const stages = [...scene.querySelectorAll('.people, .nodes')];
  const added = chipsIn(scene).filter((chip) => !before.includes(chip));
  for (const chip of added.slice(0, ANIMATIONS_MAX)) {
    const stage = stages.findIndex((each) => each.contains(chip));
    const source =
      before.findLast(
        (each) => each.isConnected && each.dataset.value === chip.dataset.value && !stages[stage + 1]?.contains(each),
      ) ?? (stage === 1 ? stages[0]!.firstElementChild : null);
    if (source !== null) animateMove(scene, source, chip);
  }
}
