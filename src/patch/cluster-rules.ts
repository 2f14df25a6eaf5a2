import { posix } from 'node:path';
import { asList, asMap, fieldAt } from '../model/json-value.ts';
import { rewriteCommand } from '../remedy/scripts.ts';
import {
  announcesNoIp,
  ephemeralNodesConf,
  failingReadOfNodesConf,
  nodesConfOf,
  persistentFolder,
  requiresFullCoverage,
  soleSedRewrite,
  unexpandedDirectives,
} from '../source/server/mistakes.ts';
import { below, mountAt } from '../source/server/pod.ts';
import { dataFolderOf, type Server } from '../source/server/server.ts';
import type { Step } from '../source/server/trace.ts';
import {
  addArguments,
  type Edit,
  lineAt,
  podIpVariable,
  replaceInLine,
  setDirective,
} from './edits.ts';
import { change, type Rule } from './rule.ts';

/** The only command of the server's own start that edits nodes.conf in place. */
function rewriteOf(server: Server): (Step & { readonly file: string }) | null {
  const file = nodesConfOf(server);
  const step = soleSedRewrite(server);
  const isOwn = server.start.steps.some((one) => one === step);
  return file !== null && /^[\w./-]+$/.test(file) && step && isOwn ? { ...step, file } : null;
}

function announcing(server: Server, ...more: readonly Edit[]) {
  const { name, edits } = podIpVariable(server.container);
  const flag = addArguments(server, '--cluster-announce-ip', `$(${name})`);
  return change("Pass the pod's address as cluster-announce-ip", more, flag, edits);
}

export const announceAddress: Rule = (server) =>
  nodesConfOf(server) !== null && announcesNoIp(server) ? announcing(server) : null;

/** Nothing expands a variable in a mounted file. */
export const expandAnnouncedAddress: Rule = (server) => {
  const setting = unexpandedDirectives(server).find(({ name }) => name === 'cluster-announce-ip');
  if (!setting) return null;
  const { origin } = setting;
  const from = lineAt(origin) ?? '';
  if (!/^\s*cluster-announce-ip\s+"?\$[({]?\w*IP[)}]?"?\s*$/i.test(from)) return null;
  return announcing(server, { kind: 'line', origin, from, to: [] });
};

export const correctRewrite: Rule = (server) => {
  const step = rewriteOf(server);
  if (!step || !announcesNoIp(server)) return null;
  // A command that does more than one substitution would lose the rest.
  const [script = '', ...files] = step.words.slice(1).filter((word) => !word.startsWith('-'));
  if (files.length !== 1 || !/^(\/[^/]*\/\s*)?s\/[^/]+\/[^/]*\/g?$/.test(script)) return null;
  // Within `sh -c "…"` the new command would need other quotes.
  const [before = ''] = lineAt(step.origin)?.split(step.text.trim()) ?? [];
  if (/["'`]/.test(before.replaceAll(/"[^"]*"|'[^']*'/g, ''))) return null;
  const { name, edits } = podIpVariable(server.container);
  const command = rewriteCommand(name, step.file);
  return change(
    "Replace the whole address in nodes.conf, and only in the node's own line",
    replaceInLine(step.origin, step.text.trim(), command),
    edits,
  );
};

/** With `set -e`, sed ends the script while there is no nodes.conf. */
export const skipRewriteAtFirstStart: Rule = (server) => {
  const step = rewriteOf(server);
  if (!step || failingReadOfNodesConf(server)?.origin !== step.origin) return null;
  const command = step.text.trim();
  if (lineAt(step.origin)?.trim() !== command) return null;
  return change(
    'Rewrite nodes.conf only if it exists',
    replaceInLine(step.origin, command, `[ ! -s ${step.file} ] || ${command}`),
  );
};

export const moveNodesConf: Rule = (server) => {
  const { container, containers, inPod } = server;
  const [from, folder] = [ephemeralNodesConf(server), persistentFolder(server)];
  if (from === null || folder === null || !inPod.isComplete) return null;
  const to = posix.join(folder, posix.basename(from));
  // Scripts must follow the file. They do if only the server's own variables name it.
  const others = JSON.stringify(containers.flatMap((one) => (one === container ? [] : one.spec)));
  const scripts = inPod.steps.filter(({ text }) => !text.includes('cluster-config-file'));
  if ([others, ...scripts.map(({ text }) => text)].some((text) => text.includes(from))) return null;
  const variables = asList(container.spec.env).flatMap((variable, index): Edit[] =>
    asMap(variable).value === from
      ? [{ kind: 'set', origin: below(container.origin, 'env', index, 'value'), value: to }]
      : [],
  );
  const moved = setDirective(server, 'cluster-config-file', to);
  return change('Keep nodes.conf on the data volume', moved, variables);
};

/** Replaces the emptyDir that holds a path by a claim for each pod. */
function claimVolume({ container, workload }: Server, path: string): readonly Edit[] | null {
  const mount = mountAt(container, path);
  if (workload.kind !== 'StatefulSet' || mount?.source !== 'emptyDir') return null;
  const { medium, sizeLimit = '1Gi' } = asMap(asMap(fieldAt(workload, mount.origin.path)).emptyDir);
  if (medium) return null;
  const item = {
    metadata: { name: mount.name },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: sizeLimit } } },
  };
  const origin = { object: workload, path: ['spec', 'volumeClaimTemplates'] };
  const isOnly = asList(container.pod.volumes).length === 1;
  return [
    { kind: 'remove', origin: isOnly ? below(container.podOrigin, 'volumes') : mount.origin },
    { kind: 'append', origin, item },
  ];
}

export const claimForNodesConf: Rule = (server) => {
  const [file, folder] = [ephemeralNodesConf(server), dataFolderOf(server)];
  if (file === null || folder === null || !file.startsWith(`${folder}/`)) return null;
  return change(
    'Replace the emptyDir of the data by a claim (check its size; an existing StatefulSet must be created anew)',
    claimVolume(server, file),
  );
};

/** Only where we form the cluster: a script or a job would have to know of the new pods. */
export const addReplicas: Rule = (server, { plan, servers }) => {
  const { workload, replicas } = server;
  if (nodesConfOf(server) === null || servers.length > 1 || replicas !== 3) return null;
  if (plan.setup.form !== 'tool') return null;
  const origin = { object: workload, path: ['spec', 'replicas'] };
  return change('Run six pods, so that each of three masters can have a replica', {
    kind: 'set',
    origin,
    value: 6,
  });
};

export const allowPartialCoverage: Rule = (server) =>
  !requiresFullCoverage(server)
    ? null
    : change(
        'Set cluster-require-full-coverage no',
        setDirective(server, 'cluster-require-full-coverage', 'no'),
      );
