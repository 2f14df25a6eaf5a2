/** Turns what was read from a cluster into rows and findings. It asks nothing. */

import { ignoreEntries } from '../../kube/ignore-annotation.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { isRolling, operatorOwner } from '../../kube/owned-workloads.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { podSpecOf } from '../../kube/resolved/objects.ts';
import { quantityOf } from '../../kube/validation/quantity.ts';
import type { LiveRequest } from '../../live/read/read-cluster.ts';
import type { DataState, LiveCluster, LiveNamespace, LiveRedis } from '../../live/reading.ts';
import { sum } from '../../model/collections.ts';
import { describeError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isSettingRule, type ReportedSettings, sentinelReport } from '../../model/setting-rules.ts';
import { firstFew } from '../../model/text/quantity.ts';
import { shellWord } from '../../model/text/shell-word.ts';
import { hiding } from '../../redact/filter.ts';
import { exceptOwnWords } from '../../redact/own-words.ts';
import type { Redact } from '../../redact/redact.ts';
import { changedDefaults, hasDefault } from '../../redis/changed-defaults.ts';
import { answeredVersion } from '../../redis/versions.ts';
import { serverRules } from '../catalogue.ts';
import { lintSettings } from '../reported.ts';
import {
  bySeverity,
  type LintFinding,
  type LintResult,
  type LiveResult,
  type LiveRow,
} from '../result.ts';
import type { Neighbours } from '../rule.ts';
import { stoppingDefaultRuleId } from '../rules/changed-defaults.ts';
import { memoryRequestOf, memoryRequestRule } from '../rules/eviction.ts';
import { type Subject, subjectsOf } from '../subject.ts';
import { lintWithFixes } from '../with-fixes.ts';
import { withoutSecrets } from '../without-secrets.ts';
import { unjudgedAddresses } from './addresses.ts';
import { failoverOf } from './failover.ts';
import { writeDoubt, writeRefusal } from './refusals.ts';
import { liveRules, unreadRule } from './rules.ts';
import { hasElections, isMaster, layoutName, serverLabel, serversOf } from './state.ts';

const maxClauses = 6;
const rehearsal = 'redis-k8s-chaos run PLAN.yaml';

type Command = (name: 'lint' | 'init', namespace: string, selector?: string | null) => string;

export async function judgeCluster(
  cluster: LiveCluster,
  named: LiveRequest,
  stateOnly = false,
): Promise<LiveResult> {
  const { context } = cluster;
  const isUsable = (source: LiveRequest['auth']) => !cluster.isInCluster || source?.kind !== 'env';
  // A command that a pod prints runs on another machine, without the pod's context and variables.
  const login = [named.auth, named.sentinelAuth].every(isUsable) && {
    auth: sourceText(named.auth),
    'auth-user': named.authUser,
    'sentinel-auth': sourceText(named.sentinelAuth),
  };
  const target = !cluster.isInCluster && { kubeconfig: named.kubeconfig, context };
  const command: Command = (name, namespace, selector) =>
    Object.entries({ ...target, namespace, selector, ...login }).reduce(
      (line, [flag, value]) => (value ? `${line} --${flag} ${shellWord(value)}` : line),
      `redis-k8s-chaos ${name} --live`,
    );
  const all = cluster.namespaces.flatMap(({ redises }) => redises);
  const parts = await Promise.all(
    cluster.namespaces.map((one) =>
      judgeNamespace(one, all, named.selector, command).catch((error: unknown) => {
        const message = `it could not be judged: ${describeError(error)}`;
        const findings = [namespaceFinding(one.name, message, command)];
        return { redises: [], servers: [], findings, suppressed: [], notes: [] };
      }),
    ),
  );
  const unread = cluster.unread.map(({ namespace, reason }) =>
    namespaceFinding(namespace, `it could not be read: ${reason}`, command),
  );
  const notes = [...cluster.notes, ...parts.flatMap((part) => part.notes ?? [])];
  const result = {
    context,
    redises: parts.flatMap(({ redises }) => redises),
    servers: parts.flatMap(({ servers }) => servers),
    findings: [...unread, ...parts.flatMap(({ findings }) => findings)].sort(bySeverity),
    suppressed: parts.flatMap(({ suppressed }) => suppressed),
    ...(notes.length > 0 && { notes }),
  };
  if (!stateOnly) return result;
  const findings = result.findings.filter(isOfState);
  const adviceCount = result.findings.length - findings.length;
  return { ...result, findings, suppressed: result.suppressed.filter(isOfState), adviceCount };
}

/** Whether a finding is about the present state, and no advice on the design. */
export function isOfState({ id }: LintFinding): boolean {
  return liveRules.some((rule) => rule.id === id);
}

function sourceText(source: LiveRequest['auth']): string | null {
  if (!source) return null;
  return source.kind === 'env' ? `env:${source.variable}` : `secret:${source.name}/${source.key}`;
}

function namespaceFinding(namespace: string, message: string, command: Command): LintFinding {
  const { id, severity, fix } = unreadRule;
  const place = { object: `Namespace ${namespace}` };
  const confirm = command('lint', namespace);
  return { id, severity, namespace, message, fix: { summary: fix.summary, place }, confirm };
}

async function judgeNamespace(
  read: LiveNamespace,
  everyRedis: readonly LiveRedis[],
  selector: string | null,
  command: Command,
): Promise<Omit<LiveResult, 'context'>> {
  const { name: namespace, objects } = read;
  const redact = hiding(objects);
  const { declared, ...linted } = await lintDeclared(read, selector, redact).catch(
    (error: unknown) => {
      const message = `its objects could not be linted: ${redact(describeError(error))}`;
      const findings = [namespaceFinding(namespace, message, command)];
      return { declared: [], servers: [], findings, suppressed: [], notes: [] };
    },
  );
  const neighbours = { declared, all: everyRedis };
  const rows = read.redises.map((redis) => ({
    redis,
    row: rowOf(redis, read, neighbours, command),
  }));
  const ofState = rows.flatMap(({ redis, row }) =>
    liveRules.flatMap(({ id, severity, fix, check }) => {
      const clauses = [...new Set(check(redis, row.failover, neighbours))];
      if (clauses.length === 0) return [];
      const more = clauses.length > maxClauses ? [`and ${clauses.length - maxClauses} more`] : [];
      const finding: LintFinding = {
        id,
        severity,
        message: [
          ...clauses.slice(0, maxClauses),
          ...more,
          ...(row.rolling ? ['a rollout is under way'] : []),
        ].join('; '),
        fix: { summary: fix.summary, place: { object: row.workloads[0] ?? '' } },
        confirm: command('lint', namespace, redis.selector),
      };
      const isIgnored = redis.workloads.flatMap(ignoreEntries).some((entry) => entry.id === id);
      return { finding, isIgnored };
    }),
  );
  const all = (ignored: boolean, others: readonly LintFinding[]) =>
    [
      ...ofState.flatMap(({ finding, isIgnored }) => (isIgnored === ignored ? finding : [])),
      ...others,
    ].map((finding) => ({ ...finding, namespace }));
  const result = {
    redises: rows.map(({ row }) => row),
    servers: linted.servers.map((server) => ({ ...server, namespace })),
    findings: all(false, linted.findings),
    suppressed: all(true, linted.suppressed),
    notes: [...(linted.notes ?? []), ...read.redises.flatMap(unreadParts)].map(
      (note) => `${namespace}: ${note}`,
    ),
  };
  return withoutSecrets(result, objects);
}

/** What the answer and the findings do not cover. */
function unreadParts(redis: LiveRedis): readonly string[] {
  const { servers } = redis;
  const untold = servers.filter(({ state }) => state && !hasToldSettings(state));
  const names = firstFew(untold.map(serverLabel), 3);
  const fence = untold.some(({ declaredFence }) => declaredFence)
    ? ', and min-replicas-to-write is taken from the manifests'
    : '';
  const addresses = firstFew(unjudgedAddresses(redis), 3);
  return [
    ...servers.flatMap((server) =>
      typeof server.connections === 'string'
        ? `the clients of ${serverLabel(server)} are not listed: ${server.connections}`
        : [],
    ),
    // With elections, such a doubt is part of the answer.
    ...(hasElections(redis) ? [] : servers.filter(isMaster))
      .filter((master) => writeRefusal(master) === null)
      .flatMap((master) => writeDoubt(master) ?? [])
      .map((doubt) => `the path of a write is not judged: ${doubt}`),
    names && `without CONFIG GET, masterauth and most settings of ${names} were not read${fence}`,
    addresses && `clients are sent to ${addresses} outside the pods, which only a client can try`,
  ].filter(Boolean);
}

/** INFO tells a few settings, but not this one. */
function hasToldSettings({ settings }: DataState): boolean {
  return settings.dir !== undefined;
}

/** Lint's rules on the objects, and its rules about settings on those in force. */
async function lintDeclared(
  read: LiveNamespace,
  selector: string | null,
  redact: Redact,
): Promise<LintResult & { readonly declared: readonly Subject[] }> {
  const objects = [...read.objects, unknownRights(read.objects)];
  const result = await lintWithFixes({ objects }, { runCommand: rehearsal, selector });
  const reports = read.redises.flatMap(reportsOf);
  const known = new Set(result.findings.map(({ id, fix }) => `${id} ${fix.place.object}`));
  const reported = lintSettings(objects, reports).flatMap(({ id, message, evidence, fix }) => {
    const rule = serverRules.find((one) => one.id === id);
    const { place } = fix;
    if (!rule || !place || !isSettingRule(id) || known.has(`${id} ${place.object}`)) return [];
    // A snippet may quote the server's command.
    const snippet = fix.snippet && {
      ...fix.snippet,
      text: exceptOwnWords(redact)(fix.snippet.text),
    };
    return {
      id,
      severity: rule.severity === 'error' ? ('error' as const) : ('warning' as const),
      message: evidence.length > 0 ? `${message} (${evidence.join('; ')})` : message,
      fix: { ...fix, ...(snippet && { snippet }), place },
      confirm: `${rehearsal} ${rule.confirm}`,
    };
  });
  // Flags with --only are those of a suite.
  const findings = [...result.findings, ...reported]
    .filter(({ id, fix }) => id !== memoryRequestRule.id || !gotRequests(read, fix.place.object))
    .filter(({ id, fix }) => id !== stoppingDefaultRuleId || !disprovesStop(read, fix.place.object))
    .map((one) => forOwner(one, objects))
    .map((one) =>
      one.confirm.includes(' --only ')
        ? { ...one, confirm: one.confirm.replace(' run ', ' suite ') }
        : one,
    );
  const servers = result.servers.map((server) => {
    const isTold = read.redises
      .flatMap((redis) => redis.servers)
      .some(
        ({ workload, container, state, view }) =>
          objectName(workload) === server.workload &&
          container === server.container &&
          (state ? hasToldSettings(state) : view.sentinel?.masters.length),
      );
    return { ...server, settingsHidden: server.settingsHidden && !isTold };
  });
  return { ...result, servers, findings, declared: subjectsOf(objects) };
}

/** Whether a server of the workload runs on a release that the table says would exit. */
function disprovesStop({ redises }: LiveNamespace, workload: string): boolean {
  const stops = changedDefaults.filter(({ of, effect }) => of === 'data' && effect === 'exit');
  return redises
    .flatMap((redis) => serversOf(redis, 'data'))
    .filter((server) => objectName(server.workload) === workload)
    .flatMap(({ view }) => view.server?.version ?? [])
    .some((answered) => stops.some((one) => hasDefault(answeredVersion(answered), one)));
}

/** LimitRanges and webhooks are not read, but a workload's pods show the requests that they set. */
function gotRequests({ redises, exported }: LiveNamespace, workload: string): boolean {
  const pods = Map.groupBy(exported, objectName);
  const requests = redises
    .flatMap((redis) => serversOf(redis, 'data'))
    .filter((server) => objectName(server.workload) === workload)
    .flatMap(({ pod, container }) =>
      (pods.get(`Pod ${pod.name}`) ?? [])
        .flatMap((object) => containersIn(object))
        .filter(({ name }) => name === container)
        .map(({ spec }) => quantityOf(memoryRequestOf(spec))),
    );
  return requests.length > 0 && requests.every(Boolean);
}

/** A made-up binding. Roles are not read, and lint would take an unbound account to have no rights. */
function unknownRights(objects: readonly KubeObject[]): KubeObject {
  const names = objects.map((object) => podSpecOf(object).serviceAccountName);
  return {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRoleBinding',
    metadata: { name: 'unread' },
    subjects: [...new Set(names)].flatMap((name) => (name && name !== 'default' ? { name } : [])),
  };
}

function reportsOf({ servers }: LiveRedis): readonly ReportedSettings[] {
  return servers.flatMap(({ pod, workload, container, view, state }): ReportedSettings[] => {
    const server = { pod: pod.name, workload: workload.metadata.name, container };
    if (!state) return sentinelReport(server, view.sentinel);
    const role = view.server?.replication.role === 'master' ? 'master' : 'replica';
    const words = Object.entries(state.settings).map(([name, value]) => [name, [value]]);
    return [{ ...server, role, settings: Object.fromEntries(words) }];
  });
}

function rowOf(
  redis: LiveRedis,
  { exported }: LiveNamespace,
  neighbours: Neighbours,
  command: Command,
): LiveRow {
  const { namespace, selector, servers, dataBytes, owner, clients } = redis;
  const limits = servers
    .filter(({ view }) => view.server?.replication.role === 'master')
    .map(({ memoryLimitBytes, state }) =>
      Math.min(memoryLimitBytes ?? Infinity, Number(state?.settings.maxmemory) || Infinity),
    );
  const count = (kind: string) => servers.filter((one) => one.kind === kind).length;
  const workloads = redis.workloads.map(objectName);
  const isListed = servers.some(({ connections }) => typeof connections === 'object');
  return {
    namespace,
    workloads,
    selector,
    operatorResource: owner && `${owner.kind} ${owner.name}`,
    topology: layoutName(redis),
    dataServers: count('data'),
    sentinels: count('sentinel'),
    dataBytes,
    limitBytes: dataBytes !== null && Number.isFinite(sum(limits)) ? sum(limits) : null,
    clients: isListed
      ? clients.map(({ workload, connections }) => ({ workload, connections }))
      : null,
    failover: failoverOf(redis, neighbours),
    rolling: exported.some((one) => workloads.includes(objectName(one)) && isRolling(one)),
    rehearse: command('init', namespace, selector),
  };
}

/** An operator would undo an edit of its workload, so the finding names the resource instead. */
function forOwner(finding: LintFinding, objects: readonly KubeObject[]): LintFinding {
  const { summary, place } = finding.fix;
  const object = objects.find((one) => objectName(one) === place.object);
  const owner = object && operatorOwner(object);
  if (!owner) return finding;
  return { ...finding, fix: { summary: `In ${owner.kind} ${owner.name}: ${summary}`, place } };
}
