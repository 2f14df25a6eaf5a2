import { isDeepStrictEqual } from 'node:util';
import { ignoreEntries } from '../../kube/ignore-annotation.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { describeError } from '../../model/errors.ts';
import type { RunEvent } from '../../model/event.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { type PodState, workloadOf } from '../../model/kube/pod.ts';
import {
  failoverRuleIds,
  isRaceRule,
  isSettingRule,
  type ReportedSettings,
  type SettingFinding,
  sentinelReport,
} from '../../model/setting-rules.ts';
import type { NodeView } from '../../model/view.ts';
import { exceptOwnWords } from '../../redact/own-words.ts';
import type { Redact } from '../../redact/redact.ts';
import type { ProposedFinding } from '../../remedy/remedy.ts';
import { resourcePlace } from '../../source/places.ts';
import { factsOfServers } from '../../source/server-facts.ts';
import type { Setup } from '../../source/setup.ts';
import type { Records } from '../evidence/records.ts';
import { recordingAtEnd } from '../watch/recorder.ts';
import { serverOf } from '../watch/world.ts';
import { wasRaced } from './races.ts';

/** Applies lint's rules. Lint is a layer above the run, so the run's caller supplies this. */
export type LintSettings = (
  objects: readonly KubeObject[],
  reports: readonly ReportedSettings[],
  alsoLinted?: readonly string[],
) => readonly (ProposedFinding & { readonly isLinted?: true })[];

/** Records the findings, so that `check` has them without the manifests. Never throws. */
export function recordSettingFindings(
  lint: LintSettings,
  setup: Setup,
  { recorder, redact }: Pick<Records, 'recorder' | 'redact'>,
): void {
  const record = recordingAtEnd(recorder);
  try {
    const reports = reportedSettings(recorder.events, setup);
    recordReportedFacts(setup, reports, recorder);
    const hasReports = reports.length > 0 || setup.owners !== undefined;
    const findings = (
      hasReports ? lint(setup.unmapped ?? setup.objects, reports, failoverRuleIds) : []
    ).flatMap((finding) => atResource(finding, setup) ?? []);
    // These objects are an upgrade's old files, and the new ones may correct them.
    for (const finding of findings.filter(({ id }) => !setup.upgrade || isSettingRule(id))) {
      // Lint never sees an operator's workloads, so their findings do not depend on the faults.
      if (!setup.owners && isRaceRule(finding.id) && !wasRaced(finding.id, recorder.events))
        continue;
      record({
        kind: 'setting-finding',
        finding: redacted(finding, exceptOwnWords(redact)),
        ...(finding.isLinted && { isLinted: true }),
      });
    }
  } catch (error) {
    const text = `the servers' settings were not linted: ${describeError(error)}`;
    record({ kind: 'note', text });
  }
}

/** Moves a finding from an operator's object to its resource; null if an annotation there suppresses it. */
function atResource<T extends SettingFinding>(finding: T, setup: Setup): T | null {
  const { id, message, fix } = finding;
  const object = fix.place?.object ?? '';
  const place = resourcePlace(setup, object);
  if (place === null) return finding;
  const resource = setup.before?.find((one) => objectName(one) === place.object);
  if (resource && ignoreEntries(resource).some((entry) => entry.id === id)) return null;
  return {
    ...finding,
    message: `${object} of ${place.object}: ${message}`,
    fix: { ...fix, place },
  };
}

/** The checker writes its fixes from the last `places` event of a set-up. */
function recordReportedFacts(
  setup: Setup,
  reports: readonly ReportedSettings[],
  recorder: Records['recorder'],
): void {
  const first = recorder.events.find((event) => event.kind === 'places');
  const servers = factsOfServers(setup, reports);
  if (!first || isDeepStrictEqual(first.servers, servers)) return;
  const { places, declared } = first;
  recordingAtEnd(recorder)({ kind: 'places', places, servers, ...(declared && { declared }) });
}

/** What decides whether a server can take another role. A secret is stored only as a mark. */
const roleSettings = ['requirepass', 'masterauth', 'aclfile', 'replica-priority'];

/** The settings in the first profiles, which no fault has changed, and the Sentinels' at that time. */
export function reportedSettings(
  events: readonly RunEvent[],
  { redisPorts, sentinelPorts }: Pick<Setup, 'redisPorts' | 'sentinelPorts'>,
): readonly ReportedSettings[] {
  const first = events.find((event) => event.kind === 'server-profile');
  if (first?.stage !== 'before') return [];
  const pods = new Map<string, PodState>();
  const views = new Map<string, NodeView>();
  for (const event of events.slice(0, events.indexOf(first))) {
    if (event.kind === 'pod') pods.set(event.pod.name, event.pod);
    if (event.kind === 'view' && event.view.sentinel) views.set(event.view.pod, event.view);
  }
  const located = (name: string, ports: ReadonlyMap<string, number>) => {
    const pod = pods.get(name);
    const server = pod && serverOf(pod, ports);
    return pod && server
      ? { pod: name, workload: workloadOf(pod), container: server.container }
      : null;
  };
  const installed = events.find((event) => event.kind === 'server-settings')?.servers ?? [];
  const servers = events.flatMap((event): ReportedSettings[] => {
    if (event.kind !== 'server-profile') return [];
    const server = located(event.pod, redisPorts);
    if (event.stage !== 'before' || event.faultId !== first.faultId || !server) return [];
    const all = installed.find(({ pod }) => pod === event.pod)?.settings ?? {};
    const ofRoles = Object.entries(all).filter(([name]) => roleSettings.includes(name));
    const settings = Object.fromEntries(
      [...Object.entries(event.settings), ...ofRoles].map(([name, value]) => [name, [value]]),
    );
    return [{ ...server, role: event.master ? 'master' : 'replica', settings }];
  });
  const sentinels = [...views.values()].flatMap(({ pod, sentinel }): ReportedSettings[] => {
    const server = located(pod, sentinelPorts);
    return server ? sentinelReport(server, sentinel) : [];
  });
  return [...servers, ...sentinels];
}

/** A snippet may quote the server's command. */
function redacted({ id, message, evidence, fix }: SettingFinding, redact: Redact): SettingFinding {
  const snippet = fix.snippet && { ...fix.snippet, text: redact(fix.snippet.text) };
  return {
    id,
    message: redact(message),
    evidence: evidence.map(redact),
    fix: { ...fix, ...(snippet && { snippet }) },
  };
}
