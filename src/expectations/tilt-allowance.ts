import type { RunEvent } from '../model/event.ts';
import { tiltsOf } from './host-stall.ts';

/** After the healing, a resolver asks again within 5 s, and TILT lasts for 30 s more, ms. */
export const tiltAfterHealingMs = 35_000;

/** What a recovery deadline gains when a fault had a Sentinel in TILT mode in this period, ms. */
export function tiltAllowanceMs(events: readonly RunEvent[], fromUs: number, toUs: number): number {
  const isTilted = tiltsOf(events, 'fault').some((one) => one.toUs > fromUs && one.fromUs < toUs);
  return isTilted ? tiltAfterHealingMs : 0;
}
