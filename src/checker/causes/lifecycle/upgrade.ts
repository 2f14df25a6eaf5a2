import { refusedChange } from '../../../expectations/refused-change.ts';
import { quotedReply } from '../../../expectations/workloads/redis-error.ts';
import { shell } from '../../../model/verdict/fix.ts';
import { liveServerPods } from '../../../topology/state.ts';
import { isLoginRefusal } from '../../diagnostics/server-log.ts';
import { type Advice, inConfig } from '../../fixes/advice.ts';
import { anySymptom, type Cause, has, relatedSymptoms } from '../cause.ts';
import type { CauseContext } from '../context.ts';

/** A replica of the new release whose login fails while a master of the old one still runs. */
function lockedOut({ changesPassword, fault, world, diagnosis }: CauseContext) {
  if (!changesPassword || !fault) return undefined;
  const old = liveServerPods(world).filter(({ uid }) => fault.before.pods.has(uid));
  if (!old.some(({ uid }) => fault.before.views.get(uid)?.server?.replication.role === 'master'))
    return undefined;
  return diagnosis.syncs.find(
    ({ pod, lines }) => !old.some(({ name }) => name === pod) && lines.some(isLoginRefusal),
  );
}

/** Comes before the broken link, the Sentinels' views and the old pods' password, which follow from it. */
export const passwordChangedInRollout = {
  id: 'password-changed-in-rollout',
  checks: [
    'upgrade-accepted',
    'topology-converged',
    'replication-restored',
    'sentinels-agree',
    'no-ghosts',
  ],
  shownBy:
    'The release changes the password, a master of the old release still runs, and a new replica logs a refused login',
  explanation:
    'The release changes the password in one step, so its new pods cannot log in to the old ones',
  headline: 'The new pods could not log in to the old master',
  matches: (symptoms, context) =>
    (context.check !== 'upgrade-accepted' || has(symptoms, 'new-password-rejected')) &&
    lockedOut(context) !== undefined,
  fix: {
    summary:
      'Change it in three releases: let every server accept both passwords (user default on >OLD >NEW ~* &* +@all), then give the new one to replicas, Sentinels and clients, then remove the old one',
    at: ['directive requirepass', ...inConfig],
  },
  // No user can both have a password and need none.
  narrow: (context, fix) =>
    lockedOut(context)?.lines.some((line) => quotedReply(line) === 'WRONGPASS')
      ? null
      : {
          ...fix,
          summary:
            "Change it in three releases: add an ACL user to every server, then let replicas (masteruser), Sentinels (auth-user) and clients log in as that user, then change the default user's password",
        },
} as const satisfies Cause;

/** Why a new set-up did not take effect. */
export const upgradeCauses = [
  {
    id: 'change-refused',
    checks: ['upgrade-accepted'],
    shownBy: 'The API server refused an object of the new set-up',
    explanation: 'The new set-up cannot be applied over the running one',
    matches: anySymptom('change-refused'),
    fix: {
      summary:
        'Change what the message names; for an immutable field of a StatefulSet, keep the old value, or plan to recreate it with kubectl delete --cascade=orphan',
      // The message names the object.
      at: [],
    },
    narrow: adviceForRefused,
  },
  {
    id: 'upgrade-hook-failed',
    checks: ['upgrade-accepted'],
    shownBy: 'A hook of Helm or Argo CD failed before any rollout was seen',
    explanation: 'A hook of the new set-up failed or did not end, which stops the upgrade',
    matches: (symptoms, { isUpgrade }) => !isUpgrade && has(symptoms, 'upgrade-hook-failed'),
    fix: {
      summary:
        "Correct what the message and the hook's last log line name; a pre-upgrade or PreSync hook runs against the old release, before any new object exists",
      at: [],
    },
  },
  {
    id: 'upgrade-job-failed',
    checks: ['upgrade-accepted'],
    shownBy: 'A hook of Helm or Argo CD, or a recreated Job, failed after the rollout had begun',
    explanation:
      'A hook or Job of the new set-up failed or did not end, so the release is applied but not complete',
    matches: (symptoms, { isUpgrade }) => isUpgrade && has(symptoms, 'upgrade-hook-failed'),
    fix: {
      summary:
        'Correct what the message and its last log line name; it must be safe to run again on existing data, and retry while a server restarts',
      at: [],
    },
  },
  {
    id: 'new-password-rejected',
    checks: ['upgrade-accepted'],
    shownBy: "After the rollout a server rejected the new set-up's password",
    explanation:
      'A server does not use the password in the new Secret, so its clients are rejected',
    matches: anySymptom('new-password-rejected'),
    fix: {
      summary:
        'Roll every workload that reads the Secret, and look for an old password in a configuration or ACL file on the volume',
      snippet: shell('kubectl rollout restart statefulset redis'),
      at: [],
    },
  },
  {
    id: 'workload-broken-by-upgrade',
    checks: ['upgrade-accepted'],
    shownBy:
      'A workload without a server was ready before the upgrade, and its new pods crashed or stayed unready while every server was ready',
    explanation:
      'A proxy or app does not start in the new set-up; its old pods may hide that until they are replaced',
    matches: anySymptom('rollout-stuck'),
    fix: {
      summary:
        "Correct what the new pod's log names, in that workload's new configuration or pod template; the report folder has the log",
      at: [],
    },
  },
  {
    id: 'service-broken-by-upgrade',
    checks: ['upgrade-accepted', 'outage-within-budget'],
    shownBy:
      'A Service that reached Redis before the upgrade did not afterwards, while every server was ready',
    explanation:
      'In the new set-up a Service no longer leads to the servers, so new connections through it fail',
    matches: (symptoms, context) =>
      has([...symptoms, ...relatedSymptoms(context)], 'service-broken'),
    fix: {
      summary:
        "In the new set-up, make the Service's selector match the pods' labels, and its targetPort the number or name of the server's container port; if it leads to a proxy, check the proxy too",
      precondition: 'shown',
      at: [],
    },
  },
  {
    id: 'operator-ignored-change',
    checks: ['upgrade-accepted', 'settings-applied'],
    shownBy:
      "The set-up was healthy and its operator idle, but a pod lacked its workload's newest revision, or a workload or setting differed from a fresh install",
    explanation: 'The operator does not bring this change to servers that already exist',
    headline: 'The operator did not carry the change out',
    matches: anySymptom('change-ignored'),
    fix: {
      summary:
        "Read the operator's log in logs/; keep the old value, or plan the step that the operator leaves to you, such as restarting the pods or recreating the workload; if the operator is only slow, raise --green-within",
      at: ['server-workload'],
    },
  },
  {
    id: 'setting-kept-from-base',
    checks: ['settings-applied'],
    shownBy:
      "After the whole upgrade a server reported the base's value of a setting, and another on a fresh install",
    explanation:
      'The new value reaches only a fresh install, so servers that already exist keep the old one',
    matches: anySymptom('setting-kept'),
    fix: {
      summary:
        "If the configuration file, or one that it includes, stays on a volume, write the setting into it at every start; keep the rest of a Sentinel's file, which has its id and the current master",
      at: [],
    },
  },
  {
    id: 'replicas-added-behind-service',
    checks: ['service-keeps-master'],
    shownBy:
      'A Service listed only the master in the base and lists replicas in the new set-up, and a workload that asks no Sentinel names it',
    explanation:
      'Any new connection through the Service may reach a replica, which answers writes with READONLY',
    matches: anySymptom('replicas-behind-service'),
    fix: {
      summary:
        'Make the Service select only the master, by the label statefulset.kubernetes.io/pod-name if the master never moves; with Sentinels, let the workload ask them',
      at: [],
    },
  },
] as const satisfies readonly Cause[];

function adviceForRefused({ refusal }: CauseContext, fix: Advice): Advice | null {
  const refused = refusedChange(refusal ?? '');
  if (refused === null) return null;
  const { kind, name, isImmutable } = refused;
  if (!isImmutable) return { ...fix, summary: `Change what the message names in ${kind} ${name}` };
  const keep = `Keep the old value of the immutable field of ${kind} ${name}`;
  const remove = `kubectl delete ${kind.toLowerCase()} ${name}`;
  const apply = 'kubectl apply -f new.yaml';
  if (kind === 'StatefulSet') {
    const snippet = shell(`${remove} --cascade=orphan # its pods keep running`, apply);
    return { ...fix, summary: `${keep}, or plan to recreate it without its pods`, snippet };
  }
  if (kind === 'Job') {
    const summary = `${keep}, or have it recreated: rename it, make it a hook of Helm or Argo CD, or annotate it for Flux with kustomize.toolkit.fluxcd.io/force: enabled`;
    return { ...fix, summary, snippet: shell(remove, apply) };
  }
  // To delete a claim, a Service or a Deployment would lose data or interrupt clients.
  return { ...fix, summary: `${keep}, or plan a move to a new ${kind} with another name` };
}
