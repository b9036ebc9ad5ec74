import { type DelegationToken, isOver, tokenProof } from '../../controller/delegation-tokens.ts';
import type { ClusterImage } from '../../controller/image.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Random } from '../../ports/random.ts';
import { SCRAM_ITERATIONS_MIN, type ScramMechanism, saltedPasswordOf, scramCredential } from '../../security/scram.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import type { ScramUsers, TokenCredential } from './scram-server.ts';
import { principalParts, tokenSettingsOf } from './token-requests.ts';

/**
 * Derives SCRAM credentials from delegation tokens. The user name is the token id, and the password is its HMAC in
 * base64. A credential is derived on first use, because that takes thousands of iterations.
 */
const SALT_BYTES = 16;

export function tokenCredentials(
  { random, clock }: { readonly random: Random; readonly clock: Clock },
  config: BrokerConfig,
  image: ClusterImage,
): ScramUsers['tokenOf'] {
  const { secretKey } = tokenSettingsOf(config);
  /** A renewed token is a new object, and so misses this cache. */
  const made = new WeakMap<DelegationToken, Map<ScramMechanism, TokenCredential>>();
  return (tokenId, mechanism) => {
    const token = image.delegationTokens.of(tokenId);
    if (secretKey === null || token === null || isOver(token, clock.now())) return null;
    const known = made.get(token) ?? new Map<ScramMechanism, TokenCredential>();
    made.set(token, known);
    let found = known.get(mechanism);
    if (found === undefined) {
      const salt = random.bytes(SALT_BYTES);
      const password = tokenProof(secretKey, tokenId).toString('base64');
      const salted = saltedPasswordOf(mechanism, password, salt, SCRAM_ITERATIONS_MIN);
      found = {
        credential: scramCredential(mechanism, salted, salt, SCRAM_ITERATIONS_MIN),
        owner: principalParts(token.owner).principalName,
        validUntilMs: token.expirationTimestamp,
      };
      known.set(mechanism, found);
    }
    return found;
  };
}
