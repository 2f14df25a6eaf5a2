import { isGraceful, traitsOf } from '../../fault/catalogue.ts';
import { missedHandover, type UsedUpGrace, usedUpGrace } from '../availability/graceful-stop.ts';
import { isHandoverOf } from '../availability/timeline.ts';
import { denialsAfter } from '../diagnostics/servers.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

/** The preStop hooks that failed when a fault told their pod to stop, with what they printed. */
export function failedHooks(run: RunIndex) {
  const { events } = run;
  // A drill freezes the server, so no hook can work.
  const faults = run.faults.filter((fault) => !traitsOf(fault).isDrill);
  return ofKind(events, 'hook-failed')
    .filter(({ faultId }) => faults.some((fault) => fault.id === faultId && isGraceful(fault)))
    .map(({ faultId, pod, container, lines }) => ({
      subject: container === null ? pod : `${pod}/${container}`,
      message: `A preStop hook failed, ${wasHandedOver(run, faultId, pod) ? 'although its master did hand over' : 'so its pod may have stopped without what the hook is for, such as a handover'}${hasSentinelWithoutHook(run, faultId, pod) ? sentinelStops : ''}`,
      evidence: [
        `during fault ${faultId}, the hook of ${pod}${container === null ? '' : `/${container}`}: ${lines.join(' | ') || "its output is not available; look in the kubelet's log on that node"}`,
      ],
    }));
}

function wasHandedOver(run: RunIndex, faultId: string, pod: string): boolean {
  const fault = run.faults.find(({ id }) => id === faultId);
  const target = fault?.targets.find((one) => one.pod === pod);
  return fault !== undefined && target !== undefined && isHandoverOf(run, fault, target);
}

const sentinelStops =
  '. The Sentinel in that pod has no preStop hook, so it stops as soon as this hook begins';

/** A Sentinel's view has the id `PODUID/CONTAINER`. */
function hasSentinelWithoutHook(
  { events, faults }: RunIndex,
  faultId: string,
  pod: string,
): boolean {
  const target = faults.find(({ id }) => id === faultId)?.targets.find((one) => one.pod === pod);
  const hooked = ofKind(events, 'pre-stop').flatMap(({ containers }) => containers);
  return ofKind(events, 'view').some(({ view }) => {
    const [podUid, container] = view.uid.split('/');
    return podUid === target?.uid && container !== undefined && !hooked.includes(container);
  });
}

/** Servers that used up their grace period, while their hook may still have been running. */
export function hooksOverGrace(run: RunIndex) {
  return usedUpGraces(run)
    .filter(({ heldUpBy }) => heldUpBy !== 'signal')
    .map(({ subject, heldUpBy, text }) => ({
      subject,
      message:
        heldUpBy === 'hook'
          ? 'A preStop hook used up its grace period, which leaves the server at most 2 s to stop before it is killed. Shorten the hook or raise terminationGracePeriodSeconds'
          : 'A container with a preStop hook used up its grace period. Its exit code was not seen, so either the hook still ran, or SIGTERM did not reach the server',
      evidence: [text],
    }));
}

/** Servers that used up their grace period although no hook was running. */
export function signalsWithoutEffect(run: RunIndex) {
  return usedUpGraces(run)
    .filter(({ heldUpBy }) => heldUpBy === 'signal')
    .map(({ subject, text }) => ({
      subject,
      message:
        'SIGTERM did not stop a server: no preStop hook was running, and the server answered until it was killed at the end of its grace period',
      evidence: [text],
    }));
}

/** Only a held pod stays to show its exit code, so that stop explains the others of its container. */
function usedUpGraces(run: RunIndex): readonly UsedUpGrace[] {
  const all = run.faults.flatMap((fault) =>
    fault.targets.flatMap((target) => usedUpGrace(run, fault, target) ?? []),
  );
  return all.filter(
    ({ heldUpBy, container }) =>
      heldUpBy !== null || !all.some((one) => one.container === container && one.heldUpBy),
  );
}

/** The hooks of masters that have a failover command, and neither failed nor began a failover. */
export function hooksWithoutHandover(run: RunIndex) {
  return run.faults.flatMap((fault) => {
    const [target] = fault.targets;
    const missed = target && missedHandover(run, fault, target);
    if (!target || !missed || missed.hasFailed) return [];
    const denials = denialsAfter(run.events, fault);
    // The terminal cuts a long message, so a denial comes early.
    const denied = denials.length > 0 ? `After the fault, ${denials.join('; ')}. ` : '';
    return {
      message: `${denied}The master's preStop hook has a failover command, but no failover was seen to begin, so a planned stop interrupts writes as a crash does`,
      evidence: [
        `during fault ${fault.id}, ${target.pod}/${missed.container} ran its hook and handed nothing over, although ${missed.replica} was in sync`,
      ],
    };
  });
}
