import { traitsOf } from '../../fault/catalogue.ts';
import { formatMs } from '../../model/duration.ts';
import { secondMasters } from '../availability/second-masters.ts';
import { askAtStart, waitForDns } from '../fixes/shared-advice.ts';
import { ofKind } from '../run-index.ts';
import type { WarningEntry } from './warning.ts';

/** Whether such a master gets writes is a race, so a pass says little about the next restart. */
export const secondMaster: WarningEntry = {
  summary: 'with Sentinels, a server restarted as a second master, although no check failed',
  detect(run, findings) {
    const isSaid =
      findings.some(({ verdict }) => verdict === 'fail') ||
      ofKind(run.events, 'setting-finding').some(
        ({ finding }) => finding.id === 'start-ignores-sentinels',
      );
    if (isSaid) return [];
    return run.faults.flatMap((fault) =>
      secondMasters(run, fault).map(({ pod, other, bothUs }) => ({
        fault,
        message: `${pod} restarted as a second master for ${formatMs(bothUs / 1000)}. Any write that such a server accepts is lost, as when it returns during an election`,
        evidence: [`after fault ${fault.id}, ${other} was the master too`],
        ...(traitsOf(fault).startsWithoutDns && { advice: waitForDns }),
      })),
    );
  },
  fix: askAtStart,
};
