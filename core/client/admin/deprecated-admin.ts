import type { Admin } from './admin.ts';

/** The former names of {@link Admin} methods. Each one calls the method that now has the Java client's name. */
export abstract class DeprecatedAdmin {
  /** @deprecated Use {@link Admin.describeAcls}. */
  describeAccessRules(...args: Parameters<Admin['describeAcls']>): ReturnType<Admin['describeAcls']> {
    return asAdmin(this).describeAcls(...args);
  }

  /** @deprecated Use {@link Admin.createAcls}. */
  createAccessRules(...args: Parameters<Admin['createAcls']>): ReturnType<Admin['createAcls']> {
    return asAdmin(this).createAcls(...args);
  }

  /** @deprecated Use {@link Admin.deleteAcls}. */
  deleteAccessRules(...args: Parameters<Admin['deleteAcls']>): ReturnType<Admin['deleteAcls']> {
    return asAdmin(this).deleteAcls(...args);
  }

  /** @deprecated Use {@link Admin.describeClientQuotas}. */
  describeQuotas(...args: Parameters<Admin['describeClientQuotas']>): ReturnType<Admin['describeClientQuotas']> {
    return asAdmin(this).describeClientQuotas(...args);
  }

  /** @deprecated Use {@link Admin.alterClientQuotas}. */
  alterQuotas(...args: Parameters<Admin['alterClientQuotas']>): ReturnType<Admin['alterClientQuotas']> {
    return asAdmin(this).alterClientQuotas(...args);
  }

  /** @deprecated Use {@link Admin.alterUserScramCredentials}. */
  alterScramCredentials(
    ...args: Parameters<Admin['alterUserScramCredentials']>
  ): ReturnType<Admin['alterUserScramCredentials']> {
    return asAdmin(this).alterUserScramCredentials(...args);
  }

  /** @deprecated Use {@link Admin.describeUserScramCredentials}. */
  describeScramCredentials(
    ...args: Parameters<Admin['describeUserScramCredentials']>
  ): ReturnType<Admin['describeUserScramCredentials']> {
    return asAdmin(this).describeUserScramCredentials(...args);
  }

  /** @deprecated Use {@link Admin.listConsumerGroupOffsets}. */
  listGroupOffsets(
    ...args: Parameters<Admin['listConsumerGroupOffsets']>
  ): ReturnType<Admin['listConsumerGroupOffsets']> {
    return asAdmin(this).listConsumerGroupOffsets(...args);
  }

  /** @deprecated Use {@link Admin.listConsumerGroupOffsetsEach}. */
  listGroupOffsetsEach(
    ...args: Parameters<Admin['listConsumerGroupOffsetsEach']>
  ): ReturnType<Admin['listConsumerGroupOffsetsEach']> {
    return asAdmin(this).listConsumerGroupOffsetsEach(...args);
  }

  /** @deprecated Use {@link Admin.alterConsumerGroupOffsets}. */
  alterGroupOffsets(
    ...args: Parameters<Admin['alterConsumerGroupOffsets']>
  ): ReturnType<Admin['alterConsumerGroupOffsets']> {
    return asAdmin(this).alterConsumerGroupOffsets(...args);
  }

  /** @deprecated Use {@link Admin.deleteConsumerGroupOffsetsEach}. */
  deleteGroupOffsetsEach(
    ...args: Parameters<Admin['deleteConsumerGroupOffsetsEach']>
  ): ReturnType<Admin['deleteConsumerGroupOffsetsEach']> {
    return asAdmin(this).deleteConsumerGroupOffsetsEach(...args);
  }

  /** @deprecated Use {@link Admin.listPartitionReassignments}. */
  listReassignments(
    ...args: Parameters<Admin['listPartitionReassignments']>
  ): ReturnType<Admin['listPartitionReassignments']> {
    return asAdmin(this).listPartitionReassignments(...args);
  }

  /** @deprecated Use {@link Admin.alterPartitionReassignmentsEach}. */
  alterReassignmentsEach(
    ...args: Parameters<Admin['alterPartitionReassignmentsEach']>
  ): ReturnType<Admin['alterPartitionReassignmentsEach']> {
    return asAdmin(this).alterPartitionReassignmentsEach(...args);
  }

  /** @deprecated Use {@link Admin.incrementalAlterConfigs}. */
  alterConfigs(...args: Parameters<Admin['incrementalAlterConfigs']>): ReturnType<Admin['incrementalAlterConfigs']> {
    return asAdmin(this).incrementalAlterConfigs(...args);
  }
}

const asAdmin = (admin: DeprecatedAdmin): Admin => admin as Admin;
