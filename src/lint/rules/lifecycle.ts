import * as snippets from '../../checker/fixes/snippets.ts';
import { failingSeconds } from '../../expectations/liveness.ts';
import { below } from '../../kube/resolved/origin.ts';
import { asMap, valueAt } from '../../model/json-value.ts';
import * as remedies from '../../remedy/remedies.ts';
import { persistentFolder } from '../../source/server/mistakes.ts';
import { persistenceOf } from '../../source/server/persistence.ts';
import { type Server, settingValue } from '../../source/server/server.ts';
import { childOfShell } from '../../source/server/start-facts.ts';
import { type Step, traceHandler } from '../../source/server/trace.ts';
import type { LintRule } from '../rule.ts';
import { whenPauseIsLong } from '../severity.ts';
import { hasSeveralPods, isOnlyReplica, mayBeReplica } from '../subject.ts';
import { dataFlag } from './capacity.ts';

/** A liveness probe that waits this long is taken for a deliberate allowance for loading. */
const enoughToLoadSeconds = 300;

/** What the pod's preStop hooks do, without their messages; null when that is not all known. */
export function preStopSteps({ containers }: Server): readonly Step[] | null {
  const hooks = containers.filter(
    ({ spec }) =>
      valueAt(spec, ['lifecycle', 'preStop', 'sleep']) === undefined &&
      asMap(spec.lifecycle).preStop,
  );
  const traces = hooks.map((container) => traceHandler(container, 'lifecycle', 'preStop'));
  if (!traces.every((trace) => trace?.isComplete)) return null;
  // The first step of a script only starts the shell.
  return traces
    .flatMap((trace) => (trace ? trace.steps.slice(Number(trace.steps.length > 1)) : []))
    .filter(({ program, text }) => !['echo', 'printf'].includes(program) || text.includes('$('));
}

const stopsWrites = /\bclient\W+pause\b|\bset\W+min-(replicas|slaves)-to-write\W+[1-9]/i;

/** Whether a command may keep the master from taking writes during a failover. */
export function guardsWrites({ text }: Step): boolean {
  return stopsWrites.test(text) || /\b(pause|coordinated)\b/i.test(text);
}

/** Whether a probe surely learns no more than that the server answers. */
function onlyPings({ container }: Server, name: string): boolean {
  const probe = asMap(container.spec[name]);
  if (probe.httpGet || probe.grpc) return false;
  const trace = traceHandler(container, name);
  if (trace === null) return true;
  const asksMore =
    /\b(info|role|cluster|sentinel|eval|get|set|incr|curl|wget|test -[ef])\b(?![-_/.]| -| \+)|\[ -[ef] /i;
  return trace.isComplete && /\bping\b/i.test(trace.text) && !asksMore.test(trace.text);
}

export const lifecycleRules: readonly LintRule[] = [
  {
    id: 'liveness-kills-loading',
    severity: 'warning',
    description: 'the liveness probe fails on LOADING, and no startup probe covers the load',
    fix: {
      summary:
        'Add a startup probe that outlasts the load, or let the liveness probe accept LOADING',
      remedy: remedies.patientStartup,
    },
    confirm: '--fault master-delete --data 1Gi',
    of: 'data',
    check(server) {
      const { container } = server;
      const loads =
        mayBeReplica(server) ||
        (persistenceOf(server).acrossCrash && persistentFolder(server) !== null);
      if (!loads || container.spec.startupProbe) return null;
      const probe = traceHandler(container, 'livenessProbe');
      if (!probe?.isComplete || /loading|\|\|\s*(true|:|exit 0)/i.test(probe.text)) return null;
      if (!/\bPONG\b|-cli -e\b/.test(probe.text)) return null;
      const timing = asMap(container.spec.livenessProbe);
      const seconds = Number(timing.initialDelaySeconds ?? 0) + failingSeconds(timing);
      if (seconds >= enoughToLoadSeconds) return null;
      return {
        origin: below(container.origin, 'livenessProbe'),
        confirm: `--fault master-delete ${dataFlag(1024, server)}`,
        message: `a server that needs more than about ${seconds} s to load its data is killed, at every start`,
      };
    },
  },
  {
    id: 'ready-before-sync',
    severity: 'warning',
    description:
      'a replica counts as ready before it has the data, so a rollout moves on too early',
    fix: {
      summary: 'Make a replica ready only once its link to the master is up',
      remedy: remedies.readyInSync,
    },
    confirm: '--fault rolling-restart --data 256Mi',
    of: 'data',
    check(server) {
      const { container, containers, workload } = server;
      const { minReadySeconds, updateStrategy } = asMap(workload.spec);
      if (!mayBeReplica(server) || !hasSeveralPods(server) || minReadySeconds) return null;
      if (isOnlyReplica(server)) return null;
      if (asMap(updateStrategy).type === 'OnDelete' || container.pod.readinessGates) return null;
      // With `no`, a replica without its link answers PING with an error.
      if (settingValue(server, 'replica-serve-stale-data') !== true) return null;
      if (!onlyPings(server, 'readinessProbe') || !onlyPings(server, 'startupProbe')) return null;
      const waitsElsewhere = containers.some((one) =>
        [['readinessProbe'], ['lifecycle', 'postStart']].some((path) =>
          /master_link_status|master_sync/.test(traceHandler(one, ...path)?.text ?? ''),
        ),
      );
      if (waitsElsewhere) return null;
      return {
        origin: below(container.origin, 'readinessProbe'),
        confirm: `--fault rolling-restart ${dataFlag(256, server)}`,
        message:
          'a replica is ready while it still waits for its full sync, so a rolling update may stop the master before any replica has the data',
      };
    },
  },
  {
    id: 'shell-swallows-sigterm',
    severity: 'warning',
    description: 'a shell starts the server without exec and does not pass SIGTERM on',
    fix: {
      summary: 'Start the server with exec',
      remedy: remedies.execServer,
    },
    confirm: '--fault master-delete',
    of: 'both',
    check(server) {
      const { launch, start, container } = server;
      const child = childOfShell(server);
      if (child === null || !start.isComplete) return null;
      // One container has one finding, and only its data server has anything to save.
      if (server.sharesContainer && server.kind === 'sentinel') return null;
      // An init process may signal the whole process group.
      if (/\b(trap|tini|dumb-init)\b/.test(`${start.text} ${container.spec.command}`)) return null;
      if (
        preStopSteps(server)?.some(({ text }) => /\b(shutdown|p?kill|killall)\b/i.test(text)) !==
        false
      )
        return null;
      return {
        origin: child.origin,
        ...(child === launch &&
          launch.end !== '&' &&
          start.steps.at(-1) !== launch && {
            correction: {
              caveat: 'first move the commands that follow it, because exec would skip them',
            },
          }),
        ...(child !== launch && {
          correction: (setup) => ({
            goals: [{ kind: 'signal', server: setup.server }],
          }),
        }),
        message:
          'the shell stays the main process, so the server never gets SIGTERM and is killed without a clean shutdown',
      };
    },
  },
  {
    id: 'handover-without-pause',
    severity: 'warning',
    description: 'a preStop hook runs SENTINEL FAILOVER while the master still takes writes',
    fix: {
      summary: 'Pause writes before the failover, as the shipped sentinel-handover.yaml does',
      snippet: snippets.pausedHandover,
    },
    confirm: '--fault master-delete --loss strict',
    of: 'data',
    check(server) {
      const steps = preStopSteps(server) ?? [];
      const failover = steps.find(({ text }) => /\bsentinel\s+failover\b/i.test(text));
      if (!failover || steps.some(guardsWrites)) return null;
      return {
        origin: failover.origin,
        message:
          'the old master acknowledges writes until it learns of the failover, and those are lost',
      };
    },
  },
  {
    id: 'pause-without-handover',
    severity: whenPauseIsLong,
    description: 'a preStop hook stops writes and waits, but starts no failover',
    fix: {
      summary: 'Start a failover right after stopping writes, or remove the hook',
      snippet: snippets.pausedHandover,
    },
    confirm: '--fault master-delete',
    of: 'data',
    check(server) {
      const steps = mayBeReplica(server) ? (preStopSteps(server) ?? []) : [];
      const at = steps.findIndex(({ text }) => stopsWrites.test(text));
      const stop = steps[at];
      if (
        !stop ||
        !steps.slice(at).some(({ program, isConditional }) => program === 'sleep' && !isConditional)
      )
        return null;
      if (steps.some(({ text }) => /failover|replicaof|slaveof/i.test(text))) return null;
      return {
        origin: stop.origin,
        message:
          'writes fail for as long as the hook sleeps, and the failover starts only after that: a graceful stop takes longer than a crash',
      };
    },
  },
];
