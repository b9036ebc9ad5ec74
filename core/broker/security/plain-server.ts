import { isSameSecret } from '../../security/hmac.ts';
import type { JaasConfig } from '../../security/jaas.ts';
import { type SaslServer, type SaslStep, shownName } from './sasl-server.ts';

/**
 * The PLAIN server (RFC 4616). The message is `[authorization id] NUL name NUL password`. Users are JAAS options of the
 * form `user_NAME="password"`.
 */
const REFUSED = 'Authentication failed: Invalid username or password';
const OTHER_ID = 'Authentication failed: Client requested an authorization id that is different from username';
const FORM = 'Invalid SASL/PLAIN response: expected 3 tokens';

export function plainServer(jaas: () => JaasConfig | null): SaslServer {
  return {
    answer(message): SaslStep {
      const parts = message.toString().split('\0');
      const [authorizationId = '', name = '', password = ''] = parts;
      if (parts.length !== 3 || name === '' || password === '') return { kind: 'refused', told: FORM, cause: FORM };
      const expected = jaas()?.options.get(`user_${name}`);
      const isRight = isSameSecret(Buffer.from(expected ?? ''), Buffer.from(password)) && expected !== undefined;
      if (!isRight) {
        const cause = `${expected === undefined ? 'unknown user' : 'wrong password for'} ${shownName(name)}`;
        return { kind: 'refused', told: REFUSED, cause };
      }
      if (authorizationId !== '' && authorizationId !== name)
        return { kind: 'refused', told: OTHER_ID, cause: OTHER_ID };
      return { kind: 'done', bytes: Buffer.alloc(0), name };
    },
  };
}
