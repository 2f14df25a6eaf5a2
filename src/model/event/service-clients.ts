/** A workload whose manifest names no way to Redis but one Service with a cluster IP. */
export interface ServiceClient {
  /** `KIND/NAME`. */
  readonly workload: string;
  readonly service: string;
}

/** It is recorded before the first fault, and left out when there are none. */
export interface ServiceClientsEvent {
  readonly kind: 'service-clients';
  readonly clients: readonly ServiceClient[];
}
