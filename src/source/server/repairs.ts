/** Whether a server's pod may change a running server or Sentinel, once its start has ended. */
import { keepsRunning } from '../../kube/resolved/containers.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import { exporterPorts } from '../parts/exporters.ts';
import type { Server } from './server.ts';
import { commandOf } from './texts.ts';
import { traceHandler } from './trace.ts';

/** True unless the manifests show the opposite. `all` has the other servers of the pod. */
export function mayRepair(server: Server, all: readonly Server[]): boolean {
  const { workload, containers, start } = server;
  const exporters = exporterPorts([workload]);
  const isPassive = (container: Container) =>
    all.some((one) => one.workload === workload && one.container.name === container.name) ||
    exporters.has(`${workload.metadata.name}/${container.name}`) ||
    // The role labeller of this tool only reads.
    commandOf(container).endsWith('/pod.cjs role-labeller');
  return (
    !start.isComplete ||
    startsInBackground(server) ||
    containers.filter(keepsRunning).some((one) => !isPassive(one) || hasActiveHandler(one))
  );
}

/** A step does not say that its loop or subshell ends with `&`, so the scripts are searched too. */
function startsInBackground({ start, container }: Server): boolean {
  const scripts = [commandOf(container), ...[...container.files.values()].map(({ text }) => text)];
  return (
    start.steps.some(({ isInBackground, program }) => isInBackground && program !== 'sleep') ||
    scripts.some((text) => /(\b(done|fi|esac)|[)}])( *\d?>+ *\S+)* *&(?![&>])/.test(text))
  );
}

/** A postStart hook runs beside the server. A probe may send a command, or have a replica restarted. */
function hasActiveHandler(container: Container): boolean {
  const liveness = traceHandler(container, 'livenessProbe');
  const probes = [liveness, traceHandler(container, 'readinessProbe')];
  return (
    traceHandler(container, 'lifecycle', 'postStart') !== null ||
    liveness?.text.includes('master_link_status') === true ||
    probes.some(
      (one) => one && (!one.isComplete || /\b(reset|replicaof|slaveof)\b/i.test(one.text)),
    )
  );
}
