/** The few words in which a failure says what broke. */
import { checkTraits } from '../model/verdict/checks.ts';
import type { Finding } from '../model/verdict/finding.ts';
import type { Symptom } from '../model/verdict/symptom.ts';
import { livePods, liveServerPods } from '../topology/state.ts';
import { causes } from './causes/catalogue.ts';
import { isOfCrash } from './causes/lifecycle/crashes.ts';
import { diagnose } from './diagnostics/diagnose.ts';
import { isLastingExit } from './diagnostics/pods.ts';
import { type RunIndex, worldAt } from './run-index.ts';
import { crashed } from './structure/pod-trouble.ts';
import { violationHeadline, type WasAddressOf } from './violation-headline.ts';

/**
 * Takes a failure's headline from the first that has one: the cause, the finding, the symptoms, the
 * check's traits. Removes the headline of a finding that no longer fails.
 */
export function withHeadline(run: RunIndex, { headline, ...finding }: Finding): Finding {
  if (finding.verdict !== 'fail') return finding;
  const ofCause =
    causes.find(({ id }) => id === finding.cause?.id)?.headline ?? crashAfterFault(run, finding);
  if (ofCause !== undefined) return { ...finding, headline: ofCause };
  const said = (finding.symptoms ?? []).flatMap((one) => wordsFor(one, run, finding) ?? []);
  return { ...finding, headline: headline ?? said[0] ?? checkTraits[finding.id].failure };
}

/** The first symptom may name a pod that only waits for the crashed one. */
function crashAfterFault({ faults }: RunIndex, finding: Finding): string | undefined {
  const fault = isOfCrash(finding) && faults.find(({ id }) => id === finding.faultId);
  const pod = fault && liveServerPods(fault.after).find(crashed);
  return pod ? `Container ${crashed(pod)?.name} of ${pod.name} kept failing` : undefined;
}

/** Null where the check's own words say as much. */
function wordsFor(symptom: Symptom, run: RunIndex, { id, faultId, cause }: Finding): string | null {
  switch (symptom.kind) {
    case 'crash-loop':
      return id === 'topology-formed' ? (severalCrashesHeadline(run) ?? crashHeadline(run)) : null;
    case 'bus-protected':
      return 'Redis refused to start without TLS on its cluster bus';
    case 'crlf-script':
      return `${symptom.script} has CRLF line ends`;
    case 'no-replicas':
      return cause?.id === 'no-replicas' ? 'A master had no replica' : 'A replica was not in sync';
    case 'replicas-barred':
      return `No replica of a master could be promoted: each has ${symptom.setting}`;
    case 'too-few-votes':
      return "Too few Sentinels would outlive the master's pod to elect a new master";
    case 'too-few-servers':
      return 'There were too few servers for a cluster';
    case 'sentinels-unformed':
      return 'The Sentinel set-up did not form';
    case 'command-missing':
      return 'Redis lacked a command that clients need';
    case 'space-in-address':
      return 'A server announced an address with a space in it';
    case 'no-slots-assigned':
      return 'No node was given slots';
    case 'operator-did-not-form':
      return `The operator did not form ${symptom.owner}`;
    case 'writes-refused':
      return `Redis refused all writes with ${symptom.error}`;
    case 'service-refuses':
      return `Service ${symptom.service} refused every connection`;
    case 'requests-refused':
      return `Redis refused the app's requests with ${symptom.error}`;
    case 'unformed':
      return 'The servers did not join each other';
    case 'split-brain':
      return 'A key had two owners or two values';
    case 'key-missing':
    case 'sample-missing':
      return 'Keys written before the fault were lost';
    case 'evicted':
      return 'Keys were evicted after the fault';
    case 'counted-repeatedly':
      return 'The app counted requests more than once';
    case 'duplicate-value':
      return 'Two requests got the same counter value';
    case 'decreased-without-restart':
    case 'rolled-back':
      return 'The counter went back';
    case 'lost':
      return id === 'jobs-processed' ? null : 'Acknowledged writes were lost';
    case 'no-writes-while-degraded':
      return 'The new master took no writes while the old one was away';
    case 'no-writes-without-replica':
      return 'The master took no writes while its replica was away';
    case 'outage-after-return':
      return 'The app was not served again after Redis was back';
    case 'wrote-to-old-master':
      return 'The old master went on acknowledging writes after the failover';
    case 'routed-to-non-master':
      return 'Clients reached a server that was not the master';
    case 'exporter-wrong':
      return symptom.up === true ? null : 'An exporter did not report its running server as up';
    case 'consumer-stopped':
      return symptom.consumer === 'group'
        ? 'A consumer group stopped processing'
        : 'A subscriber stopped receiving messages';
    case 'workload-down':
      return symptom.how === 'job-failed'
        ? `${symptom.workload} failed after the fault`
        : `${symptom.workload} was still down after Redis had recovered`;
    case 'slow-server-killed':
      return 'A liveness probe had a server killed that was only slow';
    case 'others-killed':
      return 'Servers that the fault did not target were killed';
    case 'upgrade-hook-failed':
      return 'A hook failed and stopped the upgrade';
    case 'new-password-rejected':
      return 'A server rejected the new password';
    case 'restart-missing':
      return 'The upgrade needed a restart that the release does not cause';
    case 'service-broken':
      return 'A Service no longer reached Redis after the upgrade';
    case 'rollout-stuck':
      return 'A workload did not become ready after the upgrade';
    case 'backup-failed':
      return 'The backup failed';
    case 'backup-unfinished':
      return 'The backup did not end';
    case 'backup-too-rare':
      return 'The backup runs too rarely for the allowed loss';
    case 'restore-failed':
      return 'The restore did not complete';
    case 'change-refused':
    case 'change-ignored':
    case 'setting-kept':
    case 'replicas-behind-service':
    case 'inconsistent-values':
    case 'excess-increments':
    case 'too-few-before':
    case 'outage-until-return':
    case 'outage-until-ready':
    case 'outage-before-exit':
    case 'work-stood-still':
    case 'job-not-done':
    case 'lock-held-twice':
    case 'persistent-errors':
    case 'probe-outage':
    case 'route-lost':
    case 'reverted-to-backup':
    case 'restart-not-survived':
      return null;
    default: {
      const words = violationHeadline(symptom, addressesBefore(run, faultId));
      return words !== null && id === 'topology-formed' ? `${words} before any fault` : words;
    }
  }
}

function addressesBefore({ faults }: RunIndex, faultId: string | undefined): WasAddressOf {
  const fault = faults.find(({ id }) => id === faultId);
  const pods = fault ? livePods(fault.before) : [];
  return (pod, address) => {
    const host = address.slice(0, address.lastIndexOf(':'));
    return pods.some(({ name, ips }) => name === pod && ips.includes(host));
  };
}

/** A container may crash because another is down, so naming only the first could mislead. */
function severalCrashesHeadline(run: RunIndex): string | null {
  const crashes = diagnose(run, null).exits.filter(
    (exit) => exit.exitCode !== 0 && isLastingExit(exit),
  );
  const kinds = Map.groupBy(crashes, ({ workload, container }) => `${workload}/${container}`);
  const names = [...kinds.values()].flatMap(([one]) =>
    one ? [`${one.container} of ${one.pod}`] : [],
  );
  return names.length > 1 ? `Containers ${names.join(' and ')} crashed at the start` : null;
}

function crashHeadline({ events, faults, endUs }: RunIndex): string {
  for (const pod of livePods(faults[0]?.before ?? worldAt(events, endUs))) {
    const container = crashed(pod);
    if (container === null) continue;
    const { name, lastExit, reason } = container;
    return lastExit && lastExit.reason !== 'StartError'
      ? `Container ${name} of ${pod.name} exited with code ${lastExit.exitCode} at the start`
      : `Container ${name} of ${pod.name} did not start (${lastExit?.reason ?? reason ?? 'no reason given'})`;
  }
  return 'A container crashed at the start';
}
