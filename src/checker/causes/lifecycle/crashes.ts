import { isNotFound, stoppingProbe } from '../../../expectations/kube-messages.ts';
import { crashSymptom } from '../../../expectations/start-symptoms.ts';
import type { ContainerExit } from '../../../model/verdict/diagnosis.ts';
import type { Diagnostic, Finding } from '../../../model/verdict/finding.ts';
import type { StartSymptom, Symptom } from '../../../model/verdict/symptom.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { isSilentIn, liveServerPods } from '../../../topology/state.ts';
import { isLastingExit } from '../../diagnostics/pods.ts';
import { inEitherWorkload, startRefusal } from '../../diagnostics/server-log.ts';
import { type Advice, inWorkload } from '../../fixes/advice.ts';
import { fixOf } from '../../fixes/fix.ts';
import { crashed } from '../../structure/pod-trouble.ts';
import { type Cause, has, type Matcher, symptomsOfKind } from '../cause.ts';
import type { CauseContext } from '../context.ts';
import { lacks, ofServers, whoStopped } from '../declared.ts';

type How = Extract<StartSymptom, { kind: 'crash-loop' }>['how'];

const checks = ['topology-formed', 'topology-converged'] as const;

/** The containers in the pods of servers and Sentinels that exited and did not recover. */
function lastingExits({ diagnosis }: CauseContext): readonly ContainerExit[] {
  return diagnosis.exits.filter(
    (exit) => (exit.part === 'redis' || exit.part === 'sentinel') && isLastingExit(exit),
  );
}

/** The known reasons in their logs, each once. A Sentinel may fail for want of a server, so it comes last. */
function loggedRefusals(context: CauseContext) {
  const exits = lastingExits(context);
  const ofPart = (part: ContainerExit['part']) => exits.filter((exit) => exit.part === part);
  const all = [...ofPart('redis'), ...ofPart('sentinel')]
    .filter(({ exitCode }) => exitCode !== 0)
    .flatMap(({ pod, container, part, workload, lines }) => {
      const reason = startRefusal(lines, part === 'sentinel');
      return reason ? { ...reason, server: `${pod}/${container}`, workload, container } : [];
    });
  return [
    ...Map.groupBy(all, (one) => [one.workload, one.container, one.text].join()).values(),
  ].flatMap((same) => same.slice(0, 1));
}

export function loggedRefusal(context: CauseContext) {
  return loggedRefusals(context).at(0);
}

/** The finding has the first crash's fix, so each further crash brings its own. */
function furtherCrashes(context: CauseContext): readonly Diagnostic[] {
  return loggedRefusals(context)
    .slice(1)
    .map(({ server, text, advice, workload }) => {
      const { summary, place } = fixOf({ ...advice, workload }, context);
      const at = place?.file ? `${place.file}${place.line ? `:${place.line}` : ''}` : place?.object;
      const lines = [`its fix: ${summary}`, ...(at ? [`at: ${at}`] : [])];
      return { kind: 'blocked', summary: `${server} also ${text}`, lines };
    });
}

/** Whether a container keeps exiting in this way, at the start or since the fault. */
function isLooping(how: How, symptoms: readonly Symptom[], context: CauseContext): boolean {
  const { violations, world, fault } = context;
  const unready = symptomsOfKind(violations, 'pod-not-ready').map(({ pod }) => pod);
  const sinceFault = liveServerPods(world)
    .filter(({ name }) => fault !== null && unready.includes(name))
    .flatMap((pod) => crashed(pod) ?? [])
    .map(crashSymptom);
  return symptomsOfKind([...symptoms, ...sinceFault], 'crash-loop').some((one) => one.how === how);
}

/** A refusal in a log explains the exits of those that wait for that server, however they end. */
function crashLoop(how: How): Matcher {
  return (symptoms, context) => !loggedRefusal(context) && isLooping(how, symptoms, context);
}

/** The advice in the workload that exits, and without a place where several do. */
function inExitingWorkload(context: CauseContext, advice: Advice): Advice {
  const [workload, ...others] = new Set(lastingExits(context).map((exit) => exit.workload));
  if (workload === undefined) return advice;
  return { ...advice, at: others.length > 0 ? [] : inEitherWorkload, workload };
}

const stoppers = [
  ['livenessProbe', 'liveness probe'],
  ['startupProbe', 'startup probe'],
  ['postStart', 'postStart hook'],
] as const;

/** Names only the probes and hooks that the exiting workload has; `otherwise` holds without any. */
function byStoppers(otherwise: string): NonNullable<Cause['narrow']> {
  return (context, general) => {
    const exiting =
      context.blocking?.name.split(' ').slice(1) ??
      lastingExits(context).map(({ workload }) => workload);
    const workloads = exiting.length > 0 ? exiting : ofServers(context);
    const names = stoppers.flatMap(([feature, name]) =>
      lacks(context, feature, workloads) ? [] : name,
    );
    if (names.length === stoppers.length) return byEvents(context, general);
    const summary =
      names.length === 0
        ? otherwise
        : `Look for a failing ${names.join(' or ')}, which must allow for the time that the server needs to start. ${otherwise}`;
    const isMoot =
      general.remedy === remedies.patientStartup && lacks(context, 'livenessProbe', workloads);
    return byEvents(context, { ...general, summary, ...(isMoot && { remedy: null }) });
  };
}

/** Where an Event says that a probe or a hook stopped the container, only that one is named. */
function byEvents(context: CauseContext, general: Advice): Advice {
  const events = lastingExits(context).flatMap(({ warnings }) => warnings);
  const probe = stoppingProbe(events);
  if (events.some((text) => text.startsWith('FailedPostStartHook'))) {
    const summary = 'Correct the postStart hook: when it fails, the kubelet stops the container';
    return inExitingWorkload(context, { ...general, summary, remedy: null });
  }
  if (probe === undefined) return inExitingWorkload(context, general);
  const summary = `Correct the ${probe} probe, which fails: it must pass on a healthy server, and allow for the time that the server needs to start`;
  return inExitingWorkload(context, { ...general, summary, remedy: null });
}

/** A refusal in the log of a container that keeps running, because its script outlives the server. */
function refusalInRunningContainer({ diagnosis, world }: CauseContext) {
  const servers = liveServerPods(world);
  return diagnosis.blocked
    .flatMap(({ object, container, workload, lines }) => {
      const uid = servers.find(({ name }) => name === object)?.uid;
      if (uid === undefined) return [];
      // Beside a server that answers, only its Sentinel can have refused to start.
      const serves = world.views.get(uid)?.status === 'ok';
      if (serves && !isSilentIn(world, uid, container ?? '')) return [];
      const reason = startRefusal(lines, serves || world.pods.get(uid)?.part === 'sentinel');
      return reason ? { ...reason, server: `${object}/${container}`, workload } : [];
    })
    .at(0);
}

/** A pod of a server or Sentinel with a volume that the kubelet cannot mount. */
function unmounted({ diagnosis, world }: CauseContext) {
  return diagnosis.blocked.find(
    ({ object, reasons }) =>
      liveServerPods(world).some(({ name }) => name === object) &&
      // A slow attachment has the same reason, and says nothing about the manifests.
      reasons.some((text) => text.startsWith('FailedMount') && isNotFound(text)),
  );
}

/** Containers of servers and Sentinels that exit or do not start. */
export const crashCauses = [
  {
    id: 'container-exits-cleanly',
    checks,
    shownBy: 'A container is in a restart loop with exit code 0',
    explanation: 'A container keeps exiting without an error',
    matches: crashLoop('ended'),
    doubt: whoStopped,
    fix: {
      summary:
        'Look for a failing liveness probe or postStart hook, and make sure that the start script ends with exec of the server, with daemonize no',
      remedy: remedies.execServer,
      rest: 'Look for a failing liveness probe or postStart hook, and for daemonize yes',
      at: inWorkload,
    },
    narrow: byStoppers(
      'Make sure that the start script ends with exec of the server, with daemonize no',
    ),
  },
  {
    id: 'container-oom-killed',
    checks,
    shownBy: 'A container is in a restart loop with the reason OOMKilled',
    explanation: 'A container needs more memory than its limit, so the kernel kills it',
    matches: (symptoms, context) => isLooping('memory', symptoms, context),
    fix: {
      summary: 'Raise the memory limit, or set maxmemory well below it',
      remedy: remedies.memoryForFork,
      // The killed container may be any container of the pod.
      at: inWorkload,
    },
    narrow: inExitingWorkload,
  },
  {
    id: 'container-killed',
    checks,
    shownBy: 'A container is in a restart loop with exit code 137 or 143',
    explanation:
      'A container keeps being stopped by a signal (exit code 137 is SIGKILL, 143 is SIGTERM)',
    matches: crashLoop('stopped'),
    doubt: whoStopped,
    fix: {
      summary:
        'Look for a failing liveness probe or postStart hook; both must allow for the time that the server needs to start',
      remedy: remedies.patientStartup,
      at: inWorkload,
    },
    narrow: byStoppers("The pod's Events and log may show what sends the signal"),
  },
  {
    id: 'container-crashes',
    checks,
    shownBy: 'A container keeps exiting with an error, or cannot be created',
    explanation: 'A container keeps failing to start',
    matches: (symptoms, context) => {
      const refusal = loggedRefusal(context);
      return refusal ? `${refusal.server} ${refusal.text}` : isLooping('failed', symptoms, context);
    },
    seen: furtherCrashes,
    server: (context) => {
      const refusal = loggedRefusal(context);
      return refusal && { workload: refusal.workload, container: refusal.container };
    },
    fix: {
      summary:
        'Correct what its exit reason and log lines name; logs/ in the report folder has the whole log',
      at: inWorkload,
    },
    narrow: (context, fix) => {
      const refusal = loggedRefusal(context);
      return refusal
        ? { ...refusal.advice, workload: refusal.workload }
        : inExitingWorkload(context, fix);
    },
  },
  {
    id: 'server-exited-in-running-container',
    checks,
    shownBy:
      'A container runs, no server answers in it, and its log has a refusal of Redis to start',
    explanation: 'The server exited at its start, and its container keeps running without it',
    matches: (_, context) => {
      const refusal = refusalInRunningContainer(context);
      return refusal !== undefined && `${refusal.server} ${refusal.text}`;
    },
    fix: {
      summary:
        'Correct what the log names, and start the server with exec, so that its exit ends the container',
      at: inWorkload,
    },
    narrow: (context) => {
      const refusal = refusalInRunningContainer(context);
      return refusal ? { ...refusal.advice, workload: refusal.workload } : null;
    },
  },
  {
    id: 'volume-source-missing',
    checks,
    shownBy: 'A pod does not start, and a FailedMount event says that an object was not found',
    explanation: 'A pod mounts a ConfigMap or Secret that does not exist, so it cannot start',
    matches: (_, context) => unmounted(context) !== undefined,
    fix: {
      summary:
        'Add the object that the event names to the set-up, or correct its name in the volume',
      at: inEitherWorkload,
    },
    narrow: (context, fix) => ({ ...fix, workload: unmounted(context)?.workload }),
  },
] as const satisfies readonly Cause[];

export function isOfCrash({ cause }: Pick<Finding, 'cause'>): boolean {
  return crashCauses.some(({ id }) => id === cause?.id);
}

/** The failure for a crashed server, if a finding shows no more than that a server is absent. */
export function crashBehind(
  { symptoms = [], faultId }: Finding,
  all: readonly Finding[],
): Finding | undefined {
  if (symptoms.length === 0 || !symptoms.every(isShortfall)) return undefined;
  // Beside a crashed sidecar the server still answers, and its absence has another cause.
  const isDown = (one: Symptom): boolean =>
    one.kind === 'pod-not-ready' ? one.phase !== 'Running' : one.kind === 'unreachable';
  return all.find((one) => one.faultId === faultId && isOfCrash(one) && one.symptoms?.some(isDown));
}

function isShortfall(symptom: Symptom): boolean {
  if (symptom.kind === 'sentinel-count')
    return symptom.knows < symptom.there && !symptom.astray?.length;
  return has(
    [symptom],
    'replica-count',
    'too-few-replicas',
    'lonely-master',
    'lonely-slots',
    'unreplicated',
  );
}
