/** A workload that has the servers' password in the run only because stand-ins are all equal. */
export interface AssumedLogin {
  /** `KIND/NAME`. */
  readonly workload: string;
  /** Whether its manifest shows that it is a client of Redis. */
  readonly namesRedis: boolean;
  /** The Secret with its stand-in. */
  readonly secret: string;
  /** Whether production reads the two passwords from different places in a secret store. */
  readonly isFromOtherPlace: boolean;
  /** Where it and the servers get their passwords, without any value. */
  readonly text: string;
}

export interface AssumedLoginEvent extends AssumedLogin {
  readonly kind: 'assumed-login';
}
