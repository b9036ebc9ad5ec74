import { thisRelease } from '@mqlab/bench/release.ts';
import { expect, test } from 'vitest';
import { parseReplayToken, replayToken, tokenOfRun } from './replay-token.ts';
import { runReplay } from './run-replay.ts';

/** From the sample reports of release 0.1.0+b5f3c82: the lab, the token, and the prefix of its history hash. */
const OLD_RELEASE_TOKENS = [
  [
    'reorder',
    'mq1.lZBLbsMwEEPvwvUYaJ3YNeYOOUGQxcQau0IUyRkpn8Lw3QulJ-iOBB9IgCvG4DUWMK63IGcQfFzu1e-ka4dO9yDUgGGazKmBsASJ4BWT3EPJ4OMKp-IOGdwTLj46MELK2kjMT7UMQi66gD-2E2GWpaKfBNMxmftruOhPzenf6rQR8qhRzCcwsn81PjZT8PN3qcOqDjy0Xbvrh_6LUMRmLW_yCsJDzMv7gbNOyRTbLw',
    '4022aa921e221b17',
  ],
  [
    'storage',
    'mq1.jdCxbsMwDATQf7mZAVw5cg3OWfMFRQcmZQyisuxISoLA8L8XypCtgMfjvYW34BxMYwFjvAY5gWBxvtXcine91z0ItWDkMiUZFIQ5SAQveIiVYwY7wiNZ0Qz-WjDIXI8NwfJBgxYFXyRkJfzqE9ys9Eau3aJa57ewD99tYk3_P_teCfmsUZJNYAxT1J3FXbGxPp5Vf8C9867t-u6TUCQNWtfKNoJwl2TyWvOklykp1j8',
    '0ff40943fa65b135',
  ],
  [
    'dedup',
    'mq1.NY_BTsMwEET_Zc4bCdNUpP4HLlwrDtt4A1Zd2911ECjKvyMXcZvRvBlpNswpSm7wuN0TX0CIua7dH_j4PB1lBKEHHkHCWkGoiTP8hoXX1Az-vIFrhcfsQODWM2tS4d1OCKtyiyW_GrwjXGMOHVW2z6HX9ndCLSm9yVw0_EH6r88brvID_9Qpa0XlMbMTbJbMGgs8TNqQv4clqjUQTCTAu-kwufF0Gl8IjfVD-iWLNxC-WCM_Ll9kKSrYfwE',
    'd008e1fb92fa3b22',
  ],
  [
    'eos',
    'mq1.NU9BjsIwEPuLz7MSpUWUeQC3vXBFHIZ2gIiQZJN0pVWVv6-G1d5s2ZbtFZN3GioYry8vVxBcSIvxXnbbcacDCCYwNBYQkpcAXnGTxdcCPq-QlMCYOhCkmlaqJnDfCPOSpboYPgu4IzxdmM2apTw-LNYuVnj07v6o5tkQUvT-pFPM818m_-Pziqf-gDft0ghl0iDZRbBNcgGEojqDu7Efu-FwGPaEKvmudqa4Fwjfkp28z171FrOi_QI',
    'deb67988d9a04429',
  ],
  [
    'delivery',
    'mq1.NU-7jsIwEPyXqfckcgki-AOuu4YWUSzxAhbGNraDhCL_O1oQ3Y7msTMLJu8kVBjc7p6PILiQZsU9r3_HtQwgKGFgxbuH5CcIyXOAWXDi2dcCs1_AKcFg6kDgqlypkmD6RrBz5upi-C8wHeHqglVp5nL5UVs76Nc_786XqpoVIUXvdzLFbD-e_L33C67yhFm1QyOUSQJnFzUuJm1WRCxMN_ZjN2y3w4ZQOZ9FBxV3A-HB2fF78FFOMQvaCw',
    'd628a86e2285b07d',
  ],
] as const;

test.each(OLD_RELEASE_TOKENS)(
  'a %s replay token from release b5f3c82 still reproduces its violation, with a notice if the history hash differs',
  async (lab, token, hash) => {
    const { run, rows, otherHistory } = await runReplay(lab, token);
    expect(rows[0]!.verdict).toBe('violated');
    if (run.historyHash.startsWith(hash)) expect(otherHistory).toBeUndefined();
    else {
      expect(otherHistory).toMatchObject({ release: '0.1.0+b5f3c82', history: hash.slice(0, 12) });
      expect(otherHistory!.text).toMatch(
        /Release 0\.1\.0\+b5f3c82 created .* a different history\. .*git checkout b5f3c82/,
      );
    }
  },
);

test('a replay token stores the release and the history hash, and a replay reports a hash that differs', async () => {
  const [lab, older] = OLD_RELEASE_TOKENS[0];
  const replay = parseReplayToken(older);
  const { run } = await runReplay(lab, older);
  const token = tokenOfRun(replay, run.historyHash);
  expect(parseReplayToken(token)).toEqual({ ...replay, release: thisRelease(), history: run.historyHash.slice(0, 12) });
  expect((await runReplay(lab, token)).otherHistory).toBeUndefined();

  const other = { release: '0.2.0+0123abc', history: '0123456789ab' };
  const { otherHistory } = await runReplay(lab, replayToken({ ...replay, ...other }));
  expect(otherHistory).toMatchObject(other);
  expect(otherHistory!.text).toContain(
    `Release 0.2.0+0123abc created this token. This release, ${thisRelease()}, produces a different history`,
  );
});

test('a replay token for real processes stores the release but no history hash, because the run is not deterministic', () => {
  const replay = { ...parseReplayToken(OLD_RELEASE_TOKENS[0][1]), target: 'local' } as const;
  expect(parseReplayToken(tokenOfRun(replay, 'ab'.repeat(32)))).toEqual({ ...replay, release: thisRelease() });
});

test('a replay token whose release field contains terminal escape codes is rejected', () => {
  const token = replayToken({ ...parseReplayToken(OLD_RELEASE_TOKENS[0][1]), release: '1\u001b[2J' });
  expect(() => parseReplayToken(token)).toThrow('Invalid replay token');
});
