import type { Acls } from '../../controller/acls.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import { Authorizer, type Denial } from './authorizer.ts';
import { shownName } from './sasl-server.ts';

/** Creates the configured authorizer. Returns null if authorizer.class.name is not set. */
export function authorizerOf(
  config: BrokerConfig,
  rules: Acls,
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

/** The most denials logged until the ACLs change, so that one client cannot flood the log. */
const TOLD_MAX = 100;

function told(rules: Acls, onProblem: (message: string) => void): (denial: Denial) => void {
  const nodes = new Set<string>();
  let revision = rules.revision;
  let count = 0;
  return ({ host, need, isByRule, ...asked }) => {
    const [principal, name] = [plain(asked.principal), plain(asked.name)];
    // Without this permission nodes cannot form a cluster, and no other message would explain why.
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

/**
 * Names come from clients, so they are truncated, and quoted if they contain characters that a terminal could
 * interpret.
 */
function plain(text: string): string {
  return /^[\w.:@=,*/-]{1,250}$/.test(text) ? text : shownName(text);
}
