import type { WatcherName } from '../../model/application/watcher.ts';
import type { TopologyContext } from '../context.ts';
import { watchConnections } from './connections/watch-connections.ts';
import { watchEventLines } from './event-lines/watch-event-lines.ts';
import { watchProbes } from './probes/watch-probes.ts';
import { type Applications, sideBySide } from './side-by-side.ts';
import type { OpenWatcher } from './watcher.ts';
import { hasOnlySupport, watchWorkloads } from './workloads/watch-workloads.ts';

const watchers: Readonly<Partial<Record<WatcherName, OpenWatcher>>> = {
  workloads: watchWorkloads,
  // Without the record of the workloads, a proxy's health checks would count as an app's connections.
  connections: (context) => (hasOnlySupport(context) ? null : watchConnections(context)),
  'event-lines': watchEventLines,
  probes: watchProbes,
};

/** Starts to watch the user's own application. */
export function watchApplications(context: TopologyContext): Applications {
  return sideBySide(
    context,
    Object.entries(watchers).map(([name, open]) => ({
      name: name as WatcherName,
      open: (signal) => open({ ...context, signal }),
    })),
  );
}
