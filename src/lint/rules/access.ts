import * as snippets from '../../checker/fixes/snippets.ts';
import { isMasterServiceName } from '../../expectations/master-service.ts';
import { keepsRunning } from '../../kube/resolved/containers.ts';
import { textOf } from '../../kube/resolved/value.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { asksForPassword } from '../../model/server-facts.ts';
import { yaml } from '../../model/verdict/fix.ts';
import * as remedies from '../../remedy/remedies.ts';
import { mayHaveClients } from '../../source/parts/services/role-services.ts';
import { routingOf } from '../../source/routes/routing.ts';
import {
  getsNoPassword,
  lacksMasterauth,
  rulesThatWrite,
  unnamedPods,
} from '../../source/server/mistakes.ts';
import { type Server, settingValue } from '../../source/server/server.ts';
import { plainValues } from '../../source/server/texts.ts';
import { exporterOf } from '../../source/server-facts.ts';
import { valueGoal } from '../exact-goals.ts';
import { isDefault, type LintRule, originOf, wordsOf } from '../rule.ts';
import { whenNoReplicaIsNamed } from '../severity.ts';
import { hasSeveralPods, mayBeReplica, type Subject } from '../subject.ts';

const hasPassword = (server: Server): boolean => asksForPassword(server.login());

/** Whether the last of the ACL's rules that covers a command takes it away. */
function denies(acl: readonly (string | null)[], command: string): boolean {
  const covers = new RegExp(`^[-+](${command}|@(all|admin|dangerous|slow))$|^allcommands$`, 'i');
  return acl.findLast((rule) => rule === null || covers.test(rule))?.startsWith('-') ?? false;
}

/** Whether the servers copy from each other, so that each has the settings of its master. */
function followsItsOwnKind(server: Subject): boolean {
  return (
    mayBeReplica(server) && hasSeveralPods(server) && server.setting('replicaof').state !== 'set'
  );
}

/** Whether the replica's fixed master is among the manifests, and has a password. */
function followsPassword(server: Subject): boolean {
  const host = wordsOf(server, 'replicaof')[0]?.split('.') ?? [];
  const [first] = host;
  if (first === undefined) return false;
  const masters = server.namespace.servers.filter((one) => {
    const at = Number(first === `${one.workload.metadata.name}-0`);
    const isNear = [undefined, one.workload.metadata.namespace].includes(host[at + 1]);
    return (
      one.kind === 'data' &&
      isNear &&
      one.selectedBy.some(({ kind, metadata }) => kind === 'Service' && metadata.name === host[at])
    );
  });
  return masters.length > 0 && masters.every(hasPassword);
}

/** The Services that lead to the server's own port. */
export function servicesOf(server: Subject): readonly KubeObject[] {
  const port = Number(settingValue(server, 'port') ?? 6379);
  const declared = asList(server.container.spec.ports).map(asMap);
  const name = declared.find(({ containerPort }) => containerPort === port)?.name;
  return server.selectedBy.filter(({ kind, spec }) => {
    const targets = asList(asMap(spec).ports).map(
      (one) => asMap(one).targetPort ?? asMap(one).port,
    );
    return kind === 'Service' && (targets.includes(port) || targets.includes(name));
  });
}

/** The rules of the pod's service account that let it change a resource; null when not known. */
function writeRules({ container, namespace }: Subject, resource: string) {
  const roles = namespace.rolesOf(String(container.pod.serviceAccountName ?? 'default'));
  return roles && rulesThatWrite(roles, resource);
}

export const accessRules: readonly LintRule[] = [
  {
    id: 'masterauth-missing',
    severity: 'error',
    description: 'replicated servers ask for a password, and have no masterauth',
    fix: {
      summary: "Give masterauth the servers' password",
      remedy: remedies.samePassword,
    },
    confirm: '--fault master-delete',
    of: 'data',
    check(server) {
      if (!lacksMasterauth(server)) return null;
      const { changesRole } = server;
      if (!changesRole && !followsItsOwnKind(server) && !followsPassword(server)) return null;
      return {
        origin: originOf(server, server.login().by),
        message: changesRole
          ? `${changesRole} has a password, but masterauth is not set, so it cannot sync as a replica, which a failover makes it`
          : 'no replica can log in to its master, so none has the data',
      };
    },
  },
  {
    id: 'acl-denies-replication',
    severity: 'error',
    description: 'the ACL denies PSYNC and SYNC to the user that replicas log in as',
    fix: {
      summary: 'Give the replicas a user of their own',
      remedy: remedies.replicaUser,
    },
    confirm: '--fault master-delete',
    of: 'data',
    check(server) {
      if (!followsItsOwnKind(server) || !isDefault(server, 'masteruser', 'aclfile')) return null;
      const { rules = [] } = server.login();
      if (!denies(rules, 'psync') || !denies(rules, 'sync')) return null;
      return {
        origin: originOf(server, 'user'),
        message: 'the default user may not run PSYNC or SYNC, so no replica gets the data',
      };
    },
  },
  {
    id: 'sentinel-without-password',
    severity: 'error',
    description: 'the servers have a password, and their Sentinels no auth-pass',
    fix: {
      summary: "Give the Sentinels the servers' password",
      remedy: remedies.sentinelPassword,
    },
    confirm: '--fault master-delete',
    of: 'sentinel',
    check(server) {
      if (!server.watched.some(hasPassword) || !isDefault(server, 'sentinel auth-pass'))
        return null;
      return {
        origin: originOf(server, 'sentinel monitor'),
        message: 'the Sentinels cannot log in to the servers, so they find no replica to promote',
      };
    },
  },
  {
    id: 'exporter-without-password',
    severity: 'error',
    description: 'the server has a password, and the exporter beside it gets none',
    fix: {
      summary: 'Give the exporter the password from the Secret',
      remedy: remedies.exporterPassword,
    },
    confirm: '--fault noop',
    of: 'data',
    check(server) {
      if (!hasPassword(server)) return null;
      const exporter = exporterOf(server);
      if (!exporter || !getsNoPassword(exporter)) return null;
      // A mounted script may find the password.
      const given = [...exporter.argv.map(({ value }) => textOf(value)), ...plainValues(exporter)];
      if (given.some((path) => exporter.files.has(path))) return null;
      return {
        origin: exporter.origin,
        message: `container ${exporter.name} cannot log in, and reports the server as down`,
      };
    },
  },
  {
    id: 'bound-to-loopback',
    faultyDirective: 'bind',
    severity: 'error',
    description: 'a Service leads to a server that listens only on the loopback address',
    fix: {
      summary: "Listen on the pod's address, and set a password",
      remedy: remedies.listenOnPodAddress,
    },
    confirm: '--fault noop',
    of: 'both',
    check(server) {
      const addresses = wordsOf(server, 'bind');
      const isLocal = addresses.every((one) => /^-?(127\.0\.0\.1|::1|localhost)$/.test(one ?? ''));
      // A mesh's proxy in the pod may pass connections on to the loopback address.
      if (addresses.length === 0 || !isLocal || server.containers.filter(keepsRunning).length > 1)
        return null;
      const [service] = servicesOf(server);
      if (!service) return null;
      return {
        origin: originOf(server, 'bind'),
        message: `connections through Service ${service.metadata.name} are refused`,
      };
    },
  },
  {
    id: 'master-service-selects-replicas',
    severity: 'error',
    description:
      'a Service that is named after the master selects every pod, unless all clients are seen to use other addresses',
    fix: {
      summary:
        'Select by a role label that a sidecar keeps current, or let clients ask the Sentinels',
      snippet: snippets.selectMaster,
    },
    confirm: '--fault master-delete',
    of: 'data',
    check(server, _, leftOut = []) {
      if (server.isCluster || !followsItsOwnKind(server)) return null;
      const named = servicesOf(server).filter(({ metadata, spec }) => {
        // A role label with a default in the template is changed at run time.
        const hasRole = /role|master|primary|leader/i.test(JSON.stringify(asMap(spec).selector));
        return isMasterServiceName(metadata.name) && asMap(spec).clusterIP !== 'None' && !hasRole;
      });
      const { objects, servers } = server.namespace;
      const service = named.find((one) =>
        mayHaveClients(one, routingOf({ objects, leftOut, servers })),
      );
      if (!service || writeRules(server, 'services')?.length !== 0) return null;
      return {
        origin: { object: service, path: ['spec', 'selector'] },
        message: `Service ${service.metadata.name} leads to all ${server.replicas} pods, and writes that reach a replica fail with READONLY`,
      };
    },
  },
  {
    id: 'labeller-misses-pods',
    severity: whenNoReplicaIsNamed,
    description:
      "the Role that lets a pod set its role label names only some of the StatefulSet's pods",
    fix: {
      summary: 'Name every pod in resourceNames',
      snippet: yaml(
        'resources: [pods]',
        'resourceNames: [redis-0, redis-1, redis-2]',
        'verbs: [patch]',
      ),
    },
    confirm: '--fault master-delete',
    of: 'data',
    check(server) {
      const rules = writeRules(server, 'pods') ?? [];
      const missing = unnamedPods(server, rules);
      const [pod] = missing;
      if (!rules[0] || pod === undefined) return null;
      return {
        origin: rules[0].origin,
        correction: {
          goals:
            rules.length > 1
              ? []
              : [valueGoal(rules[0].origin, [...asList(rules[0].rule.resourceNames), ...missing])],
        },
        message: `pod ${pod} may not be patched, so its labels cannot follow a failover`,
      };
    },
  },
];
