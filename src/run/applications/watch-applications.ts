import type { WatcherName } from '../../model/application/watcher.ts';
import type { TopologyContext } from '../context.ts';
import { watchConnections } from './connections/watch-connections.ts';
import { watchEventLines } from './event-lines/watch-event-lines.ts';
import { watchProbes } from './probes/watch-probes.ts';
import { serviceClients } from './service-clients.ts';
import { type Applications, sideBySide } from './side-by-side.ts';
import type { OpenWatcher } from './watcher.ts';
import { watchWorkloads } from './workloads/watch-workloads.ts';

const watchers: Readonly<Partial<Record<WatcherName, OpenWatcher>>> = {
  workloads: watchWorkloads,
  connections: watchConnections,
  'event-lines': watchEventLines,
  probes: watchProbes,
};

/** Starts to watch the user's own application. */
export function watchApplications(context: TopologyContext): Applications {
  const clients = serviceClients(context.setup.objects);
  if (clients.length > 0) context.recorder.record({ kind: 'service-clients', clients });
  return sideBySide(
    context,
    Object.entries(watchers).map(([name, open]) => ({
      name: name as WatcherName,
      open: (signal) => open({ ...context, signal }),
    })),
  );
}
