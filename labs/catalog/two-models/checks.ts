/** Checks that each service processes each message once. A service may have several members. */
import { type Check, familyCheck } from '../../kit/checkers/check.ts';

/** `billing-2` is a member of `billing`. */
export function serviceOf(process: string): string {
  return process.replace(/-\d+$/, '');
}

/** EFFECT-LOSS: a service never processed a message. EFFECT-DUPLICATE: it processed one more than once. */
export function onceEach(services: readonly string[]): Check {
  return familyCheck(['EFFECT-LOSS', 'EFFECT-DUPLICATE'], (index, findings) => {
    const done = new Map<string, number[]>();
    for (const { data, process, end } of index.calls) {
      if (data.type !== 'effect') continue;
      const part = `${data.value}/${serviceOf(process)}`;
      done.set(part, [...(done.get(part) ?? []), end!]);
    }
    for (const { data, outcome, end } of index.sends) {
      if (outcome !== 'ok') continue;
      for (const service of services) {
        const operations = done.get(`${data.value}/${service}`) ?? [];
        const values = [data.value];
        if (operations.length === 0) {
          // Until a commit passes the message, it may still be delivered.
          const passed = index.calls.find(
            (call) =>
              call.data.type === 'commit' &&
              call.data.partition === data.partition &&
              call.data.offset > (data.offset ?? Number.POSITIVE_INFINITY),
          );
          if (passed === undefined && index.drained === null) continue;
          const told = passed === undefined ? [end!] : [end!, passed.end!];
          findings['EFFECT-LOSS'].add({ operations: told, values }, () => `${data.value} never reached ${service}.`);
        } else if (operations.length > 1)
          findings['EFFECT-DUPLICATE'].add(
            { operations, values },
            () => `${service} processed ${data.value} ${operations.length} times.`,
          );
      }
    }
  });
}
