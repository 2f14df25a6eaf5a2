import { formatMs } from '../../model/duration.ts';
import { askAtStart } from '../fixes/shared-advice.ts';
import { ofKind } from '../run-index.ts';
import { slackUs } from '../seen/loss.ts';
import { endOf, rolesOf } from '../seen/master-periods.ts';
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
    if (isSaid || !run.faults[0]?.before.sentinels.size) return [];
    return rolesOf(run).periods.flatMap(({ server, followed, fromUs, demotedUs }, _, all) => {
      const fault = run.faults.findLast(({ beginUs }) => beginUs <= fromUs);
      if (!fault || followed || demotedUs > fault.endUs) return [];
      const { members = [] } =
        fault.expectation.shards.find((one) => one.members.includes(server.pod)) ?? {};
      const other = all.find((one) => members.includes(one.server.pod) && endOf(one) > demotedUs);
      const bothUs = demotedUs - Math.max(fromUs, other?.fromUs ?? Infinity);
      if (bothUs < slackUs) return [];
      return {
        fault,
        message: `${server.pod} restarted as a second master for ${formatMs(bothUs / 1000)}. Any write that reaches such a server is lost, as when it returns during an election`,
        evidence: [`after fault ${fault.id}, ${other?.server.pod} was the master too`],
      };
    });
  },
  fix: askAtStart,
};
