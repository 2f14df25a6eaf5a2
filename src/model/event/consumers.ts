/** The position of a consumer group in its stream. */
export interface GroupSample {
  /** `group GROUP of stream KEY`, with the database and the shard where they are needed. */
  readonly name: string;
  /** The id of the stream's last entry; null when there is nothing to deliver. */
  readonly lastEntry: string | null;
  /** The last id delivered to the group, or to one that replaced it; null when it is gone. */
  readonly delivered: string | null;
  /** How many delivered entries are not acknowledged. Earlier releases left it out. */
  readonly pending?: number;
}

/** The subscribers of one channel on all data servers. All patterns together count as one. */
export interface SubscriptionSample {
  /** `channel NAME`, `shard channel NAME` or `patterns`. */
  readonly name: string;
  readonly subscribers: number;
  /** How many of them each of several servers has at least; left out for none. */
  readonly onEachServer?: number;
  /** The pods of the shards that they are connected to. */
  readonly pods: readonly string[];
}

/** One poll of the consumers in a user's set-up. A group that could not be read is left out. */
export interface ConsumerSample {
  /** µs since run start. */
  readonly atUs: number;
  readonly groups: readonly GroupSample[];
  readonly subscriptions: readonly SubscriptionSample[];
  /** Whether every data server listed its subscriptions, so that an absent one does not exist. */
  readonly allListed: boolean;
  /** After a fault: the channels without subscribers for which a new one has a like name. */
  readonly replaced?: readonly { readonly name: string; readonly by: string }[];
  /** Earlier releases recorded only that some channel was new. */
  readonly newChannel?: true;
}

/** The polls before a fault, or after the recovery, of the consumers that kept up before it. */
export interface ConsumersEvent {
  readonly kind: 'app-consumers';
  /**
   * `held` is before the victims' release. `before-restart` is before the restart that follows a full
   * disk or an upgrade's first step. `end` has the first fault's consumers, polled after the last fault.
   */
  readonly stage: 'before' | 'held' | 'before-restart' | 'after' | 'end';
  /** Announces the polls at the end, which earlier releases did not make. */
  readonly polledAtEnd?: true;
  readonly faultId: string;
  readonly samples: readonly ConsumerSample[];
  /** After a fault: how long the consumers had to resume. */
  readonly timeoutMs?: number;
}
