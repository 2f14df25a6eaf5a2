/** Rules about what brings a server's pod back, and the name under which its peers find the pod. */

import { objectName } from '../../kube/manifest-source.ts';
import { isBarePod, isBatch } from '../../kube/object-facts.ts';
import { namesPodsOf } from '../../source/routes/route.ts';
import { withoutComments, withVariables } from '../../source/server/texts.ts';
import type { LintRule } from '../rule.ts';
import type { Subject } from '../subject.ts';

/** `POD.SERVICE[.NAMESPACE[.svc…]]`, unless a variable continues the name. */
const podHost =
  /(?<![\w.})-])(([a-z\d-]+)-\d+)\.([a-z\d-]+)(?:\.([a-z\d-]+)(?:\.svc[a-z\d.-]*)?)?(?![\w.$-])/g;

/** What a server's settings and start say, with its variables filled in. */
function startText({ settings, beforeStart, container }: Subject): string {
  const words = settings.directives.flatMap(({ words }) => words);
  return withVariables([...words, withoutComments(beforeStart.text)].join('\n'), container);
}

export const podIdentityRules: readonly LintRule[] = [
  {
    id: 'server-without-controller',
    severity: 'warning',
    description: 'a server or Sentinel runs in a Pod that no controller owns',
    fix: { summary: 'Run the pod in a StatefulSet' },
    confirm: '--fault master-delete --hold none',
    of: 'both',
    check({ workload }) {
      if (!isBarePod(workload) || isBatch(workload)) return null;
      return {
        origin: { object: workload, path: ['kind'] },
        message:
          'no controller replaces this pod, so it stays away after a deletion, an eviction or the loss of its node',
      };
    },
  },
  {
    id: 'pod-name-unresolved',
    severity: 'warning',
    description:
      "a server or Sentinel names a pod under a Service that is not its StatefulSet's serviceName",
    fix: {
      summary:
        "Use the same headless Service in the pod's name and in serviceName; a new serviceName needs a new StatefulSet",
    },
    confirm: '--fault noop',
    of: 'both',
    check(server) {
      const { objects } = server.namespace;
      const find = (kind: string, name?: string) =>
        objects.find((one) => one.kind === kind && one.metadata.name === name);
      for (const [, pod, owner, domain, namespace] of startText(server).matchAll(podHost)) {
        const [set, service] = [find('StatefulSet', owner), find('Service', domain)];
        // With a Service for each pod, the second label is a namespace.
        if (!set || !service || namesPodsOf(service, set) || find('Service', pod)) continue;
        if (namespace && namespace !== (set.metadata.namespace ?? namespace)) continue;
        return {
          origin: { object: set, path: ['spec', 'serviceName'] },
          message: `${objectName(server.workload)} uses the name ${pod}.${domain}, which does not resolve, because ${domain} is not the serviceName of ${objectName(set)}`,
        };
      }
      return null;
    },
  },
];
