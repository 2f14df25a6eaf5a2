import { hasBundledModules, modulesFolder } from '../../expectations/image-modules.ts';
import { asksForReload } from '../../kube/reloader.ts';
import { keepsRunning } from '../../kube/resolved/containers.ts';
import { mountAt } from '../../kube/resolved/mounts.ts';
import { asList, asMap, fieldAt, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { plainWord } from '../../model/text/shell-word.ts';
import { yaml } from '../../model/verdict/fix.ts';
import * as remedies from '../../remedy/remedies.ts';
import { secondStart } from '../../source/server/second-start.ts';
import { isNamed, settingValue } from '../../source/server/server.ts';
import { tracedVariable } from '../../source/server/trace.ts';
import { surelyHas } from '../../source/server/version.ts';
import type { LintRule } from '../rule.ts';
import type { Subject } from '../subject.ts';

const reloadsOrRestarts = /\bconfig\W+set\W+tls-|\brollout\W+restart\b|\bdelete\W+pods?\b/i;
const rewritesConfig = /\bconfig\W{1,3}rewrite\b/i;
const reloadAnnotation = 'secret.reloader.stakater.com/reload';

/** The Secret as cert-manager writes it; null when no Certificate among the objects names it. */
function renewedSecret(objects: readonly KubeObject[], name: string): KubeObject | null {
  const certificate = objects.find(
    ({ kind, spec }) => kind === 'Certificate' && asMap(spec).secretName === name,
  );
  if (!certificate) return null;
  const template = asMap(valueAt(certificate, ['spec', 'secretTemplate']));
  return { apiVersion: 'v1', kind: 'Secret', metadata: { ...template, name } };
}

/** Whether anything but Reloader may react to a new certificate in this volume. */
function mayReload(server: Subject, volume: string): boolean {
  const { containers, namespace, workload } = server;
  const hasWatcher = containers.some(
    (one) =>
      keepsRunning(one) &&
      one.mounts.some(({ name }) => name === volume) &&
      !String(one.spec.image).includes('exporter') &&
      !namespace.servers.some(({ container }) => container === one),
  );
  return (
    hasWatcher ||
    !server.start.isComplete ||
    settingValue(server, 'tls-auto-reload-interval') !== 0 ||
    workload.metadata.annotations?.['wave.pusher.com/update-on-config-change'] === 'true' ||
    namespace.mentions(reloadsOrRestarts)
  );
}

/** Whether the image's entry point starts the server, and so adds `--loadmodule` for each module. */
function getsModules({ container, launch, start }: Subject): boolean {
  if (launch === null || !hasBundledModules(String(container.spec.image))) return false;
  const isDirect = asList(container.spec.command).length === 0 && launch === start.steps[0];
  const { text } = launch.text.includes('"$@"') ? start : launch;
  return isDirect || text.includes('docker-entrypoint.sh');
}

/** Whether CONFIG REWRITE saves the modules that the server got as arguments. */
function savesModules(server: Subject): boolean {
  const { settings, sentinels, inPod, container } = server;
  // A source-aware rewrite leaves out what came from the command line.
  const mayNotSave =
    tracedVariable(container, 'ENABLE_SOURCE_AWARE_CONFIG_REWRITE') !== undefined ||
    isNamed(server, 'config-rewrite-source-aware') ||
    settings.directives.some(
      ({ name, words }) => name === 'rename-command' && words[0]?.toLowerCase() === 'config',
    );
  const rewrites = sentinels.length > 0 || rewritesConfig.test(inPod.text);
  return rewrites && !mayNotSave && surelyHas(server, 'rewrite-saves-modules');
}

export const changedFileRules: readonly LintRule[] = [
  {
    id: 'certificate-not-reloaded',
    severity: 'warning',
    description:
      'cert-manager renews the certificate, and nothing reloads it or restarts the server',
    fix: {
      summary:
        "Let Stakater's Reloader restart the pods when the Secret changes, or run CONFIG SET tls-cert-file on each data server after a renewal",
    },
    confirm: '--fault rolling-restart # shows what the restart costs; no run renews a certificate',
    of: 'both',
    check(server, _, leftOut = []) {
      const { container, workload } = server;
      const file = settingValue(server, 'tls-cert-file');
      const mount = file ? mountAt(container, file) : null;
      if (!mount || !settingValue(server, 'tls-port')) return null;
      const name = plainWord(fieldAt(workload, [...mount.origin.path, 'secret', 'secretName']));
      if (name === null) return null;
      const own = workload.metadata.namespace;
      const beside = leftOut.filter(({ metadata }) => !own || (metadata.namespace ?? own) === own);
      if (reloadsOrRestarts.test(JSON.stringify(beside))) return null;
      const secret = renewedSecret([...server.namespace.objects, ...beside], name);
      if (!secret || asksForReload(workload, secret, true) || mayReload(server, mount.name))
        return null;
      const isListed = workload.metadata.annotations?.[reloadAnnotation] !== undefined;
      return {
        origin: mount.origin,
        message: `cert-manager renews the Secret ${name}, but the server keeps the certificate that it started with: once that expires, clients and replicas cannot connect`,
        snippet: yaml(
          `# in the ${workload.kind}'s metadata.annotations; Reloader must run in the cluster`,
          `${reloadAnnotation}: '${name}'${isListed ? ' # add to the existing names, after a comma' : ''}`,
        ),
      };
    },
  },
  {
    id: 'modules-loaded-twice',
    faultyDirective: 'loadmodule',
    severity: 'warning',
    description:
      'a restarted server gets a module both from its kept redis.conf and from its start',
    fix: {
      summary: 'Remove the modules from the file before each start',
      remedy: remedies.dropSavedModules,
    },
    confirm: '--provider kind --fault container-restart --failovers 3',
    of: 'data',
    check(server) {
      const { settings, launch, sentinels } = server;
      if (!launch || !settings.file) return null;
      const flags = launch.words.filter((_, at) => launch.words[at - 1] === '--loadmodule');
      const isSaved = (flags.length > 0 || getsModules(server)) && savesModules(server);
      const written = settings.directives.find(({ name }) => name === 'loadmodule');
      if (!isSaved && !written) return null;
      const second = secondStart(server, settings.file, 'container');
      if (second.file !== 'kept') return null;
      // The remedy removes only the image's modules.
      const ownFix = { remedy: null, snippet: null };
      if (!isSaved) {
        if (!second.appended.some((line) => /^\s*loadmodule\s/i.test(line))) return null;
        return {
          origin: written?.origin ?? launch.origin,
          message:
            "each start appends loadmodule to a file that outlives the container: at the container's next start the module is loaded twice, and the server aborts",
          ...ownFix,
        };
      }
      const [saved, again] =
        flags.length > 0
          ? ['the modules of --loadmodule', 'that flag']
          : ["the image's modules", 'the entry point'];
      return {
        origin: launch.origin,
        message: `CONFIG REWRITE${sentinels.length > 0 ? ', which Sentinel sends in a failover,' : ''} saves ${saved} in the configuration file: at the container's next start ${again} loads them again, and the server aborts`,
        ...(flags.some((path) => !path.startsWith(modulesFolder)) && ownFix),
      };
    },
  },
];
