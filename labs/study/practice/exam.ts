/** The fields of a lab that belong to the task. All others belong to the learner. */
export const EXAM_FIELDS = [
  'records',
  'effects',
  'faults',
  'faultsAt',
  'maxFaults',
  'faultMs',
  'idleMs',
  'checks',
] as const;
