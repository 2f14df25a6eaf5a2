import type { Report } from '../../model/report.ts';
import { hasChosenPath } from '../text/projection-text.ts';

/** The Service through which a run's load reached Redis. */
export interface LoadPath {
  /** Null when the report does not say, as those up to release 1.1.0 do only for `--through`. */
  readonly service: string | null;
  /** Whether a run that does not name its Service may have taken another one. */
  readonly hasAlternative: boolean;
}

export function loadPathOf(report: Report): LoadPath {
  const [{ redisService }, { load }] = [report.environment, report.plan];
  return {
    service: redisService?.name ?? load.through ?? null,
    hasAlternative: load.through !== undefined || hasChosenPath(report),
  };
}

/** The Service of a load that knew only that address; null if it asked Sentinels or a cluster. */
export function plainServiceOf(report: Report): string | null {
  const [{ topology, redisService }, { load, setup }] = [report.environment, report.plan];
  const hasOneAddress =
    load.through !== undefined ||
    setup.topology === 'sentinel-proxy' ||
    redisService?.overSentinels;
  const isPlain = topology.startsWith('sentinel') ? hasOneAddress : !topology.startsWith('cluster');
  return isPlain ? loadPathOf(report).service : null;
}

/** How the paths of two runs differ or may differ; null when their times can be compared. */
export function pathChange(before: LoadPath, now: LoadPath): string | null {
  if (before.service === now.service) return null;
  if (before.service !== null && now.service !== null) {
    return `the load took Service ${now.service} instead of ${before.service}`;
  }
  if (!before.hasAlternative && !now.hasAlternative) return null;
  const [known, unknown] = now.service === null ? ['earlier', 'later'] : ['later', 'earlier'];
  return `the ${known} load took Service ${now.service ?? before.service}, and the ${unknown} one may have taken another (its report does not say)`;
}

/** Whether the load measures this time. One Service may wait for readiness where another does not. */
export function dependsOnPath(figureId: string): boolean {
  return figureId === 'outage' || figureId === 'latency' || figureId.startsWith('client:');
}
