/** Finds the agents of a coordinator. Its API does not list them, but the status of a task on all agents does. */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Coordinator, TaskSpec, TaskState } from './coordinator.ts';
import { CONSUMER_CLASS } from './specs.ts';
import { agentsAwaited, POLL_MS, PROBE, SILENCE_MS_MAX, silenceMessage, Tasks } from './tasks.ts';

/** The name in Kafka's `config/trogdor.conf`. */
const ONLY_AGENT_DEFAULT = 'node0';
const ID_BYTES = 6;

/**
 * @param onlyAgent The agent's name, for a coordinator with a single agent. Trogdor does not reveal that name.
 * @throws Error unless every agent responds.
 */
export async function findAgents(coordinator: Coordinator, onlyAgent: string | null): Promise<string[]> {
  const tasks = new Tasks(coordinator, `mqlab-${randomBytes(ID_BYTES).toString('hex')}-`, []);
  const run = async (name: string, spec: TaskSpec, isOver: (task: TaskState) => boolean): Promise<TaskState> => {
    const id = await tasks.create(name, null, spec);
    const deadlineMs = performance.now() + SILENCE_MS_MAX;
    for (; ; await sleep(POLL_MS)) {
      const task = (await tasks.poll([id])).get(id)!;
      if (task.state === 'DONE' || isOver(task) || performance.now() > deadlineMs) return task;
    }
  };
  const agentsOf = ({ status }: TaskState): string[] => {
    const names = typeof status === 'object' ? Object.keys(status ?? {}) : [];
    return names.length > 0 ? names : [onlyAgent ?? ONLY_AGENT_DEFAULT];
  };
  try {
    const probe = await run('probe', PROBE, (task) => agentsAwaited(task, agentsOf(task)).length === 0);
    if (probe.error) throw new Error(probeFailure(probe.error));
    const agents = agentsOf(probe);
    if (agents.length === 1) {
      // The coordinator checks the name. The task has expired by then, so the agent does not start it.
      const spec = { class: CONSUMER_CLASS, durationMs: 0, consumerNode: agents[0] };
      const { error } = await run('name', spec, ({ state }) => state !== 'PENDING');
      if (error?.includes('Unknown node names'))
        throw new Error(
          `The coordinator has one agent, and its name is not ${agents[0]}. ` +
            `Add the node name from Trogdor's configuration: ${coordinator.url}?agent=NAME`,
        );
    }
    const awaited = agentsAwaited(probe, agents);
    if (awaited.length > 0) throw new Error(silenceMessage(awaited));
    return agents;
  } finally {
    await tasks.close();
  }
}

function probeFailure(error: string): string {
  if (error.includes('No node names')) return "The coordinator has no agents. No node has a 'trogdor.agent.port'.";
  if (error.includes('worker expired')) return "An agent's clock is ahead of the coordinator's. Synchronize them.";
  return `The coordinator cannot run a task on its agents: ${error}`;
}
