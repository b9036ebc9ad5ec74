import { ACCEPTED, type Outcome, refused } from '../../controller/decision.ts';
import { type FeatureUpdate, updateProblem } from '../../controller/feature-decisions.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { UpdateFeatures } from '../../protocol/messages/57-update-features.ts';
import { DYNAMIC_KRAFT_VERSION, KRAFT_FEATURE } from '../../quorum/control-batches.ts';
import { forwardedHandlerOf } from '../dispatch/handler.ts';
import { SUPPORTED_FEATURES } from '../features.ts';
import type { NodeServices } from '../services.ts';

/**
 * UpdateFeatures 0–2: changes finalized feature levels atomically. v0 has a downgrade flag instead of an upgrade type.
 * v2 has no per-feature results.
 */
const UPGRADE = 1;
const SAFE_DOWNGRADE = 2;

export const updateFeaturesHandler = forwardedHandlerOf(UpdateFeatures, async (node, request, call) => {
  const updates = request.featureUpdates.map(({ feature, maxVersionLevel, allowDowngrade, upgradeType }) => ({
    feature,
    level: maxVersionLevel,
    upgradeType: call.apiVersion > 0 ? upgradeType : allowDowngrade ? SAFE_DOWNGRADE : UPGRADE,
  }));
  const outcome = await update(node, updates, request.validateOnly);
  if (outcome.errorCode !== ErrorCode.NONE) return { ...outcome, results: [] };
  return {
    ...outcome,
    results: updates.map(({ feature }) => ({ feature, errorCode: ErrorCode.NONE, errorMessage: 'NONE' })),
  };
});

/** kraft.version changes in the quorum, after the other updates are validated. It cannot be downgraded. */
async function update(node: NodeServices, updates: readonly FeatureUpdate[], validateOnly: boolean): Promise<Outcome> {
  const others = updates.filter(({ feature }) => feature !== KRAFT_FEATURE);
  const updateOthers = (options: { readonly validateOnly: boolean }): Promise<Outcome> =>
    node.controller.updateFeatures(node.nodeId, SUPPORTED_FEATURES, others, options);
  const kraft = updates.findLast(({ feature }) => feature === KRAFT_FEATURE);
  if (kraft === undefined) return updateOthers({ validateOnly });
  const checked = await updateOthers({ validateOnly: true });
  if (checked.errorCode !== ErrorCode.NONE) return checked;
  const current = node.quorum.isDynamic ? DYNAMIC_KRAFT_VERSION : 0;
  const invalid = (problem: string | null): Outcome =>
    refused(
      ErrorCode.INVALID_UPDATE_VERSION,
      `Invalid update version ${kraft.level} for feature ${KRAFT_FEATURE}. ${problem}`,
    );
  const problem = updateProblem(node.image, node.nodeId, SUPPORTED_FEATURES, kraft, current);
  if (problem !== null) return invalid(problem);
  if (kraft.level < current) return invalid('A dynamic quorum cannot become static again.');
  const upgraded = kraft.level > current ? await node.voterChanges.upgrade(validateOnly) : ACCEPTED;
  return upgraded.errorCode === ErrorCode.NONE ? updateOthers({ validateOnly }) : invalid(upgraded.errorMessage);
}
