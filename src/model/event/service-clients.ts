/** A workload whose manifest names a Service of the servers. */
export interface ServiceClient {
  /** `KIND/NAME`. */
  readonly workload: string;
  readonly service: string;
}

/** A client with the pods that its Service lists, by their role. */
export interface ServiceRoute extends ServiceClient {
  readonly masters: readonly string[];
  readonly replicas: readonly string[];
}

/** Who reaches Redis through which Service. It is recorded before the first fault. */
export interface ServiceClientsEvent {
  readonly kind: 'service-clients';
  /**
   * The plain clients, deployed or not: they name no Sentinel and no single pod. Old versions
   * recorded only deployed ones with a single Service.
   */
  readonly clients: readonly ServiceClient[];
  /** The Service of the built-in app. Old versions did not record it. */
  readonly service?: string;
  /** That Service leads to a proxy, which the run chose over the Sentinels. */
  readonly isProxy?: true;
}
