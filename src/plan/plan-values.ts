import type { FaultClass, FaultName, HoldMode } from '../model/fault.ts';
import type { CheckId } from '../model/finding.ts';
import type {
  CertificateSource,
  ClientPlan,
  KeyPairSource,
  Plan,
  ProviderName,
  SetupStep,
  TopologyName,
} from '../model/plan.ts';
import type { WorkloadKind } from '../model/schema/workloads.ts';
import type { TargetSpec } from '../model/target.ts';
import type { Codec } from './codec/codec.ts';
import type { AuthSource, ImagePair } from './codec/setup.ts';

/** The format of this version's plan files. */
export const apiVersion = 'redis-k8s-chaos/v1';

/**
 * All settings of a plan, parsed; those that were not given are absent. Times are ms unless the
 * name says otherwise.
 */
export interface PlanValues {
  readonly apiVersion?: typeof apiVersion;
  readonly provider?: ProviderName | 'auto';
  readonly nodes?: number;
  readonly zones?: number;
  readonly notReadyAfterMs?: number;
  readonly evictAfterMs?: number;
  readonly nodeImage?: string;
  readonly kindVersion?: string;
  readonly reuseCluster?: string;
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly allowContext?: string;
  readonly namespace?: string;
  readonly loadImages?: readonly string[];
  readonly expose?: NonNullable<Plan['provider']['expose']>;
  readonly sourceRanges?: readonly string[];
  readonly serviceAnnotations?: readonly string[];
  readonly topology?: TopologyName;
  readonly manifests?: string;
  readonly chart?: string;
  readonly repo?: string;
  readonly chartVersion?: string;
  readonly values?: readonly string[];
  readonly set?: readonly string[];
  readonly setString?: readonly string[];
  readonly setFile?: readonly string[];
  readonly releaseName?: string;
  readonly runHelmfile?: boolean;
  readonly onlyRedis?: boolean;
  readonly include?: readonly string[];
  readonly images?: readonly ImagePair[];
  readonly nodeTimeoutMs?: number;
  readonly form?: Plan['setup']['form'];
  readonly clusterReplicas?: number;
  readonly auth?: AuthSource;
  readonly storageClass?: string;
  readonly authUser?: string;
  readonly sentinelAuth?: AuthSource;
  readonly tls?: CertificateSource;
  readonly tlsClient?: KeyPairSource;
  readonly selector?: string;
  readonly container?: string;
  readonly serverPort?: number;
  readonly existing?: boolean;
  readonly setupSteps?: readonly SetupStep[];
  readonly fault?: FaultName;
  readonly hold?: HoldMode;
  readonly awayMs?: number;
  readonly graceSeconds?: number;
  readonly failovers?: number;
  readonly target?: TargetSpec;
  readonly steps?: readonly StepValues[];
  readonly beside?: FaultName;
  readonly repetitions?: number;
  readonly minutes?: number;
  readonly jitterMs?: number;
  readonly toImages?: readonly ImagePair[];
  readonly toManifests?: string;
  readonly toChart?: string;
  readonly toChartVersion?: string;
  readonly toValues?: readonly string[];
  readonly toSet?: readonly string[];
  readonly operator?: string;
  readonly keepGoing?: boolean;
  readonly assertOnly?: boolean;
  readonly claims?: readonly FaultClass[];
  readonly workload?: WorkloadKind;
  readonly rate?: number;
  readonly requestTimeoutMs?: number;
  readonly maxInFlight?: number;
  readonly generators?: number;
  readonly service?: string;
  readonly pattern?: string;
  readonly port?: string;
  readonly path?: string;
  readonly key?: string;
  readonly through?: string;
  readonly waitReplicas?: number;
  readonly loadPods?: number;
  readonly clients?: readonly ClientPlan[];
  readonly dataBytes?: number;
  readonly dataChurn?: number;
  readonly outageBudgetMs?: number;
  readonly greenWithinMs?: number;
  readonly subscribers?: readonly string[];
  readonly projectToBytes?: number;
  readonly loss?: Plan['assert']['loss'];
  readonly mustFail?: readonly CheckId[];
  readonly seed?: number;
  readonly reportDir?: string;
  readonly compress?: boolean;
  readonly keep?: Plan['keep'];
}

/**
 * One step as the plan file gives it. For what it leaves out, the plan's general settings apply.
 */
export interface StepValues {
  readonly fault?: FaultName;
  readonly target?: TargetSpec;
  readonly hold?: HoldMode;
  readonly awayMs?: number;
  readonly graceSeconds?: number;
  readonly pauseMs?: number;
  readonly overlap?: boolean;
  readonly mustFail?: readonly CheckId[];
}

export type PlanFieldId = keyof PlanValues;

/** One setting with its place in a plan file, its flag, its Action input and its help text. */
export interface PlanField<T> {
  /** Its place in the plan file: `section.key` or `key`. */
  readonly path: string;
  /**
   * The flag without dashes, which is also the Action's input unless `input` names another; null
   * when it is only in plan files.
   */
  readonly flag: string | null;
  readonly input?: string;
  /** Another spelling of the flag on the command line, with its dashes. */
  readonly alias?: string;
  /** The placeholder for the value in the help; null for a switch. */
  readonly placeholder: string | null;
  readonly codec: Codec<T>;
  /** The default as the help and the schema describe it; null when there is none. */
  readonly defaultText: string | null;
  readonly description: string;
  of(plan: Plan): T | null;
}

/** One field for each of the settings, with the right type of value. */
export type PlanFieldsOf<Id extends PlanFieldId> = {
  readonly [K in Id]: PlanField<NonNullable<PlanValues[K]>>;
};
