import type { AccessRules } from '../../controller/access-rules.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import { Authorizer, type Denial } from './authorizer.ts';
import { shownName } from './sasl-server.ts';

/** The authorizer that the settings of the start ask for; null without authorizer.class.name. */
export function authorizerOf(
  config: BrokerConfig,
  rules: AccessRules,
  { isLoaded, onProblem }: { readonly isLoaded: () => boolean; readonly onProblem: (message: string) => void },
): Authorizer | null {
  if (config.text('authorizer.class.name') === '') return null;
  const users = (config.text('super.users') ?? '').split(';').map((each) => each.trim());
  const superUsers = new Set(users.filter((each) => each !== ''));
  const onDenied = told(rules, onProblem);
  return new Authorizer({
    rules,
    superUsers,
    isOpenWithoutRules: config.boolean('allow.everyone.if.no.acl.found'),
    isLoaded,
    onDenied,
  });
}

/** Denials that are told until the rules change. Who asks for one thing after the other is not to fill the log. */
const TOLD_MAX = 100;

function told(rules: AccessRules, onProblem: (message: string) => void): (denial: Denial) => void {
  const nodes = new Set<string>();
  let revision = rules.revision;
  let count = 0;
  return ({ host, need, isByRule, ...asked }) => {
    const [principal, name] = [plain(asked.principal), plain(asked.name)];
    // Without this right nodes do not find each other, and nothing else would say why.
    if (need === 'CLUSTER_ACTION CLUSTER') {
      if (nodes.has(principal) || nodes.size >= TOLD_MAX) return;
      nodes.add(principal);
      const advice = `if it is a node of this cluster, add ${principal} to super.users`;
      return onProblem(`${principal} from ${host} is denied CLUSTER_ACTION: ${advice}`);
    }
    if (revision !== rules.revision) {
      revision = rules.revision;
      count = 0;
    }
    if (++count > TOLD_MAX) return;
    const why = isByRule ? 'an ACL denies it' : 'no ACL allows it';
    const last = count === TOLD_MAX ? '; further denials are not logged until the ACLs change' : '';
    onProblem(`${principal} from ${host} is denied ${need} ${name}: ${why}${last}`);
  };
}

/** Clients choose names: what a terminal could take for more than text stands in quotes, and is cut. */
function plain(text: string): string {
  return /^[\w.:@=,*/-]{1,250}$/.test(text) ? text : shownName(text);
}
