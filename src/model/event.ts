import type { AssumedLoginEvent } from './application/assumed-login.ts';
import type { ConnectionsEvent } from './application/connections.ts';
import type { ProbeTriesEvent } from './application/probes/events.ts';
import type { RoutesEvent } from './application/routes.ts';
import type { WatcherFailedEvent } from './application/watcher.ts';
import type { WorkloadEvent } from './application/workload.ts';
import type { ClientLibraryEvents } from './event/client.ts';
import type { CounterEvent } from './event/counter.ts';
import type { DataEvent } from './event/data.ts';
import type { DiagnosticEvent } from './event/diagnostics.ts';
import type { DiskEvent } from './event/disk.ts';
import type { AroundFaultEvent } from './event/fault.ts';
import type { HarnessEvent } from './event/harness.ts';
import type { KubeEvent } from './event/kube.ts';
import type { LifecycleEvent } from './event/lifecycle.ts';
import type { PlacesEvent } from './event/places.ts';
import type { ProfileEvent } from './event/profile.ts';
import type { DeliveriesEvent } from './event/queue.ts';
import type { ServerEvent } from './event/servers.ts';
import type { SettingsEvent } from './event/settings.ts';

/**
 * Everything but the requests, on one clock; each event is a line in events.ndjson. The checker
 * judges only these events and the history, so a stored report can be checked again offline. `atUs`
 * is µs since run start on the tool's monotonic clock; the observer's times are converted.
 */
export type RunEvent = {
  readonly atUs: number;
  /**
   * The event's number, counted from 1 without gaps in the order in which events were recorded. Old
   * versions left it out.
   */
  readonly seq?: number;
} & EventBody;

export type EventBody =
  | LifecycleEvent
  | KubeEvent
  | ServerEvent
  | ProfileEvent
  | SettingsEvent
  | PlacesEvent
  | AroundFaultEvent
  | CounterEvent
  | ClientLibraryEvents
  | WatcherFailedEvent
  | DeliveriesEvent
  | WorkloadEvent
  | AssumedLoginEvent
  | ConnectionsEvent
  | RoutesEvent
  | ProbeTriesEvent
  | DataEvent
  | DiskEvent
  | DiagnosticEvent
  | HarnessEvent;
