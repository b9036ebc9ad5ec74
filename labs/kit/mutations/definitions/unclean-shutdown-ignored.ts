import type { Mutation } from '../mutation.ts';

export const mutation: Mutation = {
  id: 'unclean-shutdown-ignored',
  file: 'core/controller/registration-decisions.ts',
  find: 'isUnclean: !isSameLife && !wasCleanShutdown(existing, broker),',
  replace: 'isUnclean: false,',
  why: 'A broker stays in the ELR after an unclean shutdown.',
  caughtBy: [],
  isOfStorage: true,
};
