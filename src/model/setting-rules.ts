import type { Fix } from './verdict/fix.ts';
import type { SentinelView } from './view.ts';

export const crashRuleId = 'crash-loses-data';
/** Both a lint rule and a run's warning. */
export const noEffectRuleId = 'setting-without-effect';

/** The lint rules that a run also applies to the settings that its servers report. */
export const settingRuleIds = [
  'persistence-off',
  'data-not-persistent',
  'aof-never-synced',
  'full-coverage-required',
  'quorum-needs-every-sentinel',
  'slow-failure-detection',
  'no-write-fence',
  'masterauth-missing',
  'no-room-for-fork',
  'limit-without-maxmemory',
  crashRuleId,
] as const;

export type SettingRuleId = (typeof settingRuleIds)[number];

/** The setting rules whose breach makes a failover fail or lose data. */
export const failoverRuleIds: readonly string[] = [
  'masterauth-missing',
  'quorum-needs-every-sentinel',
  'persistence-off',
  'data-not-persistent',
  'no-write-fence',
] satisfies SettingRuleId[];

/** The lint rules whose findings a run repeats, because it would pass in spite of them. */
export const unseenRuleIds = [
  'backup-copies-live-aof',
  'entrypoint-skips-chown',
  'image-withdrawn',
  'proxy-cuts-idle',
  'servers-share-folder',
] as const;

/** The lint rules whose findings a run repeats if its faults could have shown them, but only by a race. */
export const raceRuleIds = [
  'start-ignores-sentinels',
  'handover-without-pause',
  'handover-without-wait',
  'discovery-hides-survivor',
  'rollout-deletes-unready-replicas',
] as const;

export type RaceRuleId = (typeof raceRuleIds)[number];

export function isRaceRule(id: string): id is RaceRuleId {
  return raceRuleIds.some((one) => one === id);
}

export type RunRuleId = SettingRuleId | RaceRuleId | (typeof unseenRuleIds)[number];
export const runRuleIds: readonly RunRuleId[] = [
  ...settingRuleIds,
  ...raceRuleIds,
  ...unseenRuleIds,
];

export function isRunRule(id: string): id is RunRuleId {
  return runRuleIds.some((one) => one === id);
}

/** The rules that do not apply with `--loss any`, because the data may go. */
export const lossRuleIds: readonly string[] = [
  'persistence-off',
  'data-not-persistent',
  'aof-never-synced',
  'no-write-fence',
  'handover-without-pause',
  crashRuleId,
];

export function isSettingRule(id: string): id is SettingRuleId {
  return settingRuleIds.some((one) => one === id);
}

/** What a server or Sentinel said about itself before the first fault. */
export interface ReportedSettings {
  readonly pod: string;
  readonly workload: string;
  readonly container: string;
  readonly role: 'master' | 'replica' | 'sentinel';
  /** The words of each directive. One that the server does not tell is left out. */
  readonly settings: Readonly<Record<string, readonly string[]>>;
}

export function sentinelReport(
  server: Pick<ReportedSettings, 'pod' | 'workload' | 'container'>,
  sentinel: SentinelView | undefined,
): ReportedSettings[] {
  // With several masters, it is not known here which one is under test.
  const [master, another] = sentinel?.masters ?? [];
  if (!master || another) return [];
  const { name, ip, port, quorum, downAfterMs } = master;
  const settings = {
    'sentinel monitor': [name, ip, String(port), String(quorum)],
    'sentinel down-after-milliseconds': [name, String(downAfterMs)],
  };
  return [{ ...server, role: 'sentinel', settings }];
}

/** A finding that the manifests alone do not give, or whose effect a run does not show. */
export interface SettingFinding {
  /** A `RunRuleId`, or any rule for an operator's workload. */
  readonly id: string;
  readonly message: string;
  readonly evidence: readonly string[];
  readonly fix: Fix;
}
