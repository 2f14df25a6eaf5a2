/** What a container's probes do. */

import { failingSeconds } from '../../expectations/liveness.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import { portNumber } from '../../kube/service-ports.ts';
import { asMap } from '../../model/json-value.ts';
import type { ServerFacts } from '../../model/server-facts.ts';
import { computed, podAddress } from '../../model/text/shell.ts';
import { chainOnly } from '../../redis/cli.ts';
import { type Step, shells, traceHandler } from './trace.ts';

export const probeFields = ['livenessProbe', 'readinessProbe', 'startupProbe'];

/** The words of the clients in the container's probes. */
export function probeWords(container: Container): readonly string[] {
  return probeFields
    .flatMap((name) => traceHandler(container, name)?.steps ?? [])
    .flatMap(({ words }) => {
      const at = words.findIndex((word) => word.endsWith('-cli'));
      return at < 0 ? [] : words.slice(at);
    });
}

/** The ports of its own pod that a probe dials; empty unless the manifests decide all of them. */
export function portsOfProbe(container: Container, field: string): readonly number[] {
  const { host, port } = asMap(asMap(container.spec[field]).tcpSocket);
  const { steps = [], isComplete = true } = traceHandler(container, field) ?? {};
  const ports =
    port && !host
      ? [Number(portNumber(container.origin.object, port))]
      : steps.flatMap(({ program, words, text }) => {
          const at = words.findIndex((word) => /^\S+-cli$/.test(word));
          // The computed word of the probes that we write is no address.
          const own = text.includes(chainOnly(words[at] ?? '')) ? words.indexOf(computed) : -1;
          if (at >= 0) return localPort(words.filter((_, index) => index > at && index !== own));
          // A call within $( ) has no words.
          return text.includes('-cli') && !shells.test(program) ? Number.NaN : [];
        });
  return isComplete && ports.every((one) => one > 0) ? ports : [];
}

/** NaN if redis-cli with these arguments may dial another host, a socket or a computed port. */
function localPort(words: readonly string[]): number {
  const option = (name: string) => words.findLast((_, at) => words[at - 1] === name);
  const isLocal = [undefined, 'localhost', '127.0.0.1', podAddress].includes(option('-h'));
  const isHidden = words.some((word, at) => word.includes(computed) && words[at - 1] !== '-a');
  return !isLocal || isHidden || option('-s') || option('-u')
    ? Number.NaN
    : Number(option('-p') ?? 6379);
}

const asksOnly =
  /^(\w+-cli|(ba|da|a)?sh|.*\.sh|timeout|e?grep|awk|sed|head|tr|cut|set|export|echo|exit|test|\[\[?|)$/;

const testsFile = /(test|\[) (! )?-[defrswx] /;
/** A field of INFO or CLUSTER INFO that does not describe the link, such as `cluster_state:ok`. */
const otherField = /\b(?!master_|uptime_)[a-z]+(_[a-z]+)+:/;

function checksMore(container: Container, field: string): boolean {
  const { steps = [], isComplete = true } = traceHandler(container, field) ?? {};
  return (
    !isComplete ||
    steps.some(
      ({ program, text }) =>
        !asksOnly.test(program) ||
        testsFile.test(text) ||
        (field === 'readinessProbe' && otherField.test(text)),
    )
  );
}

/** Whether a file can make the probe pass, so that it may remember an earlier sync. */
function mayPassByFile(steps: readonly Step[]): boolean {
  return steps.some(({ program, text, end }, at) => {
    const next = steps[at + 1];
    const passes = next?.program === 'exit' ? !(Number(next.words[1]) > 0) : end === '||';
    return program === 'touch' || (testsFile.test(text) && passes);
  });
}

/** Whether the readiness probe wants a replica's link up, by INFO or ROLE, and shows no other way to pass. */
export function readinessNeedsMaster(container: Container): boolean {
  const { text = '', steps = [], isComplete } = traceHandler(container, 'readinessProbe') ?? {};
  // A probe that names only a link that is down refuses that one.
  const acceptsDown = /link_status:down/.test(text) && /link_status:up|master_sync/.test(text);
  return (
    isComplete === true &&
    /link_status|\brole\b.*\bconnected\b/is.test(text) &&
    !text.includes('link_down_since') &&
    !acceptsDown &&
    !mayPassByFile(steps)
  );
}

function numbersOf(map: unknown): Readonly<Record<string, number>> {
  return Object.fromEntries(
    Object.entries(asMap(map)).flatMap(([key, value]) =>
      typeof value === 'number' ? [[key, value]] : [],
    ),
  );
}

export function probesOf(container: Container): ServerFacts['probes'] {
  const [readiness = '', liveness = '', startup = ''] = ['readiness', 'liveness', 'startup'].map(
    (name) => traceHandler(container, `${name}Probe`)?.text,
  );
  const timing = asMap(container.spec.startupProbe);
  const seconds = Number(timing.initialDelaySeconds ?? 0) + failingSeconds(timing);
  return {
    readinessWaitsForSync:
      readiness.includes('master_link_status') && `${readiness} ${startup}`.includes('PONG'),
    readinessNeedsMaster: readinessNeedsMaster(container),
    livenessAcceptsLoading: liveness.includes('LOADING') && liveness.includes('MASTERDOWN'),
    startupSeconds: container.spec.startupProbe ? seconds || 0 : 0,
    checksMore: Object.fromEntries(probeFields.map((name) => [name, checksMore(container, name)])),
    writes: probeWords(container).some((word) =>
      /^([hm]?set(ex|nx)?|incr(by)?|del|[lr]push|[sxz]add|eval)$/i.test(word),
    ),
    timing: Object.fromEntries(probeFields.map((name) => [name, numbersOf(container.spec[name])])),
  };
}
