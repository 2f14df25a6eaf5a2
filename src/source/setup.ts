import type { Release } from '../kube/helm/release.ts';
import type { PodPatch } from '../kube/own-pods/pod-patch.ts';
import type { AssumedLogin } from '../model/application/assumed-login.ts';
import type { PodEvent } from '../model/event/kube.ts';
import type { AnchoredPlace, DeclaredFacts } from '../model/event/places.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { SetupPlan, TopologyName } from '../model/plan.ts';
import type { Remark } from '../model/remark.ts';
import type { StandIn } from '../model/report.ts';
import type { ServerFacts } from '../model/server-facts.ts';
import type { Credentials, OpenQuestions } from './login/credentials.ts';
import type { ServerChoice } from './parts/part.ts';
import type { ServicePort } from './parts/redis-service.ts';
import type { routingAround } from './routes/routing.ts';
import type { SetupChart } from './source.ts';
import type { ImageChange } from './upgrade/image-changes.ts';
import type { DescribedRollout } from './upgrade/rollout.ts';

/** The user's objects with their own namespaces, images and policies, from which routes are read. */
export type ClientSource = Parameters<typeof routingAround>[0];

/** What is deployed, and how its parts are told apart. Prepared before anything is touched. */
export interface Setup {
  /** Null until it is detected from the servers' replies. */
  readonly topology: TopologyName | null;
  /** True for the shipped manifests, where we choose the keys and names. */
  readonly shipped: boolean;
  /** The only namespace that the run works in. */
  readonly namespace: string;
  /** All objects of the set-up, including the observer, with run labels and images already set. */
  readonly objects: readonly KubeObject[];
  /** The same with the images that the user's files name; left out where --image changes none. */
  readonly unmapped?: readonly KubeObject[];
  /** The objects to apply; for an existing set-up only our own. */
  readonly applied: readonly KubeObject[];
  /**
   * For an existing set-up: the part to which each workload's pods (or a single pod) belong, by
   * name, because they have no label of ours. Null when the run creates the set-up.
   */
  readonly existing: ReadonlyMap<string, PodEvent['part']> | null;
  /**
   * What the plan's steps created first, together with the set-up's own manifests; left out when
   * there were no steps.
   */
  readonly before?: readonly KubeObject[];
  /** The operators that the steps installed in other namespaces. */
  readonly operators?: readonly KubeObject[];
  /**
   * Maps each operator-created object to its owning resource in `before`. Keys and values are
   * `objectName`s.
   */
  readonly owners?: ReadonlyMap<string, string>;
  /** The chart that rendered the objects; absent without a chart, or if steps precede it. */
  readonly chart?: SetupChart;
  /** With steps: their charts and the set-up's own, in order. */
  readonly releases?: readonly Release[];
  /** The Service that the load goes to, and whether we deploy the app behind it. */
  readonly app: { readonly service: string; readonly own: boolean };
  /** How the built-in app reaches Redis; left out without that app. */
  readonly redisService?: ChosenService;
  /** Required on every request to the observer and the built-in app; never sent to a user's app. */
  readonly token: string;
  /** What `--pod-patch` merges into our pods; left out without it. */
  readonly podPatch?: PodPatch;
  /** The user's Services that became ClusterIP, except the one that takes the load. */
  readonly closedServices?: readonly string[];
  readonly observerService: string;
  /** The observer's pod when it is reached through the API server; null with a Service. */
  readonly observerPod: string | null;
  /**
   * The client port of each container that runs a server, by `WORKLOAD/CONTAINER` and by container
   * name alone, because two workloads may have containers of the same name on different ports.
   * Corrected when a server answers elsewhere.
   */
  readonly redisPorts: Map<string, number>;
  /** The same for containers that run a Sentinel. One that only its answer shows is added. */
  readonly sentinelPorts: Map<string, number>;
  /** The part of each presumed server, by `KIND/NAME`. Corrected when no server answers there. */
  readonly presumed?: Map<string, PodEvent['part']>;
  /** The plan's selector for the Redis pods, or how to recognise them without one. */
  readonly selector: ServerChoice;
  /** The servers' password; null when there is none. */
  readonly password: string | null;
  /** The ACL user that the password belongs to; null for the default user. */
  readonly user: string | null;
  /** Whether the servers use TLS. */
  readonly tls: boolean;
  /** The Sentinels' password, where they are known to need one; otherwise null. */
  readonly sentinelPassword: string | null;
  /** The ACL user that this password belongs to; left out for the default user. */
  readonly sentinelUser?: string | undefined;
  /** Present only until the running servers have resolved what the credentials above leave unknown. */
  readonly login?: {
    readonly open: OpenQuestions;
    /** The same set-up with other credentials. */
    complete(credentials: Credentials): Promise<Setup>;
  };
  /** The set-up's Secrets as they are in the cluster; left out when they were not read. */
  readonly liveSecrets?: readonly KubeObject[];
  /** What the fault `upgrade` rolls out, with its passwords; left out without that fault. */
  readonly upgrade?: PreparedUpgrade;
  /** The servers' images that the plan's faults change; left out when there are none. */
  readonly imageChanges?: readonly ImageChange[];
  /** What the pods of client libraries need; left out when the plan has none. */
  readonly clientAccess?: {
    /** The variables that say where Redis is, as for the built-in app. */
    readonly connection: Readonly<Record<string, string>>;
    readonly credentials: Credentials;
    readonly access: Access;
    /** The plan's image mappings that match nothing else. */
    readonly unusedImages: SetupPlan['images'];
  };
  /** `REDIS_MODE` in the pods of image probes; left out when the plan has none. */
  readonly probeRedisMode?: string | undefined;
  /** What `--only-redis` or `--exclude` dropped; absent without those flags. */
  readonly leftOut?: readonly KubeObject[];
  /** Left out where no routes are tried: for the shipped set-ups, and with `--existing`. */
  readonly clientSource?: ClientSource;
  /** What is made up in place of what production supplies; the Secrets are among the objects. */
  readonly standIns?: readonly StandIn[];
  /** The workloads whose password may be right only thanks to those. */
  readonly assumedLogins?: readonly AssumedLogin[];
  /** The labels that each worker gets besides its own; left out when there are none. */
  readonly nodeLabels?: readonly Readonly<Record<string, string>>[];
  /** Remarks of one line each: replaced images, ignored fields. */
  readonly remarks: readonly Remark[];
}

/** A rollout, with what the run needs to know of the set-up after it. */
export type PreparedUpgrade = DescribedRollout &
  Pick<Setup, 'user' | 'password' | 'sentinelPassword' | 'clientSource'> & {
    /** Where the set-up's parts are in the user's files. */
    readonly places: readonly AnchoredPlace[];
    readonly servers: readonly ServerFacts[];
    readonly declared: DeclaredFacts;
    /** Our policies for the load that only the new set-up needs, and those that only the old one does. */
    readonly loadPolicies: {
      readonly added: readonly KubeObject[];
      readonly removed: readonly KubeObject[];
    };
  };

/** Every chart that the run installs. */
export function releasesOf({ releases = [], chart }: Setup): readonly Release[] {
  return chart ? [chart.release] : releases;
}

/** Access control for the observer and the load apps. */
export interface Access {
  /** For the hit-counter, client apps, generators and the prober. It may cross a LoadBalancer. */
  readonly token: string;
  /**
   * Whoever has this token can send the servers' password anywhere, so only the observer's pod gets
   * it.
   */
  readonly observerToken: string;
  readonly runId: string;
  /** Who may request `GET /`. It is `none` where the key `hits` may be the user's. */
  readonly page: 'public' | 'token' | 'none';
  /** The names of the Services to which the observer may connect. */
  readonly services: readonly string[];
}

export interface ChosenService extends ServicePort {
  /** Follows "because". */
  readonly reason: string;
  /** The other Services of the data port; left out where the choice was not among those. */
  readonly others?: readonly string[];
  /** Set for a proxy that the run chose by itself over the Sentinels. */
  readonly overSentinels?: true;
}
