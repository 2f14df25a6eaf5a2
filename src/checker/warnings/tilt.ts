import { tiltsOf } from '../../expectations/host-stall.ts';
import { traitsOf } from '../../fault/catalogue.ts';
import { momentText } from '../../model/duration.ts';
import type { WarningEntry } from './warning.ts';

export const tiltWithoutDns: WarningEntry = {
  summary: 'Sentinels entered TILT mode when their DNS lookups timed out',
  detect({ events, faults }) {
    return faults
      .filter((fault) => traitsOf(fault).silencesDns)
      .flatMap(({ id, beginUs, endUs }) =>
        tiltsOf(events, 'fault')
          .filter(({ fromUs }) => fromUs >= beginUs && fromUs < endUs)
          .map(({ pod, fromUs, toUs }) => ({
            message:
              'Sentinels entered TILT mode when their DNS lookups timed out. They replace no lost master while DNS is silent, nor for 30 s afterwards',
            evidence: [
              `in fault ${id}, ${pod} reported TILT from ${momentText(fromUs)} to ${momentText(toUs)}`,
            ],
          })),
      );
  },
  fix: {
    summary:
      'Sentinel blocks while it resolves a host name, so run a DNS cache on each node, or announce stable addresses, such as the ClusterIP of one Service for each pod',
    at: [],
  },
};
