import { freePorts } from '../local-cluster/free-ports.ts';

/**
 * The `--port` of a cluster that a test restarts. The test's process owns it and the following ports. If the cluster
 * chose its own, another test could take them while it is down.
 */
export async function portRange(count: number): Promise<string> {
  while (true) {
    const ports = await freePorts(count);
    if (ports.every((port, at) => port === ports[0]! + at)) return String(ports[0]);
  }
}
