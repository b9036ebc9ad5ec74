import { ErrorCode } from '../../protocol/errors.ts';
import { UpdateFeatures } from '../../protocol/messages/57-update-features.ts';
import { forwardedHandlerOf } from '../dispatch/handler.ts';
import { SUPPORTED_FEATURES } from '../features.ts';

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
  const { validateOnly } = request;
  const outcome = await node.controller.updateFeatures(node.nodeId, SUPPORTED_FEATURES, updates, { validateOnly });
  if (outcome.errorCode !== ErrorCode.NONE) return { ...outcome, results: [] };
  return {
    ...outcome,
    results: updates.map(({ feature }) => ({ feature, errorCode: ErrorCode.NONE, errorMessage: 'NONE' })),
  };
});
