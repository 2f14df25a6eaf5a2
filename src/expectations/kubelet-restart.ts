import type { Prediction } from '../model/fault.ts';

/** From a container's first exit to its next start (docs/reference/measurements.md). */
export const kubeletRestart = { shortestMs: 260, longestMs: 1220 } as const;

/** Allows for a busier node, and for the server's own start. */
const margin = 2;

/** Whether an election may begin before a kubelet has brought a killed master back. */
export function isRaceOpen(promotion: Prediction, spreadMs = 0): boolean {
  return promotion.lowMs - spreadMs <= margin * kubeletRestart.longestMs;
}
