import type { CauseId } from '../checker/causes/catalogue.ts';
import { asList, asMap, fieldAt } from '../model/json-value.ts';
import {
  fittingTimeoutMs,
  hasSpareReplica,
  majorityOf,
  writeFenceCost,
} from '../model/server-facts.ts';
import { exporterPorts } from '../source/parts/exporters.ts';
import { settingOrigins } from '../source/places.ts';
import {
  getsNoPassword,
  lacksMasterauth,
  lacksWriteFence,
  misspeltDirectives,
  needsEverySentinel,
  persistentFolder,
  rulesThatWrite,
  unexecutableScripts,
  unnamedPods,
  withExecuteBits,
} from '../source/server/mistakes.ts';
import { below } from '../source/server/pod.ts';
import { settingValue } from '../source/server/server.ts';
import * as cluster from './cluster-rules.ts';
import {
  addArguments,
  argumentsOf,
  type Edit,
  lineAt,
  replaceInLine,
  setDirective,
} from './edits.ts';
import { change, type Rule } from './rule.ts';

const persistData: Rule = (server) => {
  const { kind, beforeStart } = server;
  if (kind !== 'data' || persistentFolder(server) === null) return null;
  if (beforeStart.steps.some(({ program }) => program === 'rm')) return null;
  return change(
    'Turn on appendonly (on running servers, first with CONFIG SET, or they start empty)',
    setDirective(server, 'appendonly', 'yes'),
  );
};

/** Only from a variable, because a copy of the password itself would be in the patch. */
const addMasterauth: Rule = (server) => {
  if (server.kind !== 'data' || !lacksMasterauth(server)) return null;
  const words = argumentsOf(server.container).map(({ word }) => word);
  const at = words.lastIndexOf('--requirepass');
  const password = words[at + 1] ?? '';
  if (at < 0 || !/^\$\(\w+\)$/.test(password)) return null;
  const flag = addArguments(server, '--masterauth', password);
  return change('Give masterauth the password of requirepass', flag);
};

const correctSpelling: Rule = (server) => {
  const edits = misspeltDirectives(server).map(({ name, meant, origin }) =>
    replaceInLine(origin, name, meant),
  );
  return change('Correct the name of a misspelt directive', ...edits);
};

const makeExecutable: Rule = (server) => {
  const edits = unexecutableScripts(server).flatMap(({ file }): Edit[] => {
    const { mode, modeOrigin: origin } = file;
    // The file has a mode of its own if the volume's differs.
    if ((fieldAt(origin.object, origin.path) ?? 0o644) !== mode) return [];
    return [{ kind: 'set', origin, value: withExecuteBits(mode) }];
  });
  return change('Mount the start script as executable', edits);
};

const lowerQuorum: Rule = (server, { servers }) => {
  const sentinels = servers.filter(({ kind }) => kind === 'sentinel');
  const count = sentinels.reduce((sum, { replicas }) => sum + (replicas ?? Number.NaN), 0);
  const [monitor, another] = server.settings.directives.filter(
    ({ name }) => name === 'sentinel monitor',
  );
  if (!monitor || another || !(count >= 3)) return null;
  if (!needsEverySentinel(Number(monitor.words[3]), count)) return null;
  // The quorum is the last word of the directive, and of a printf that ends with it.
  const line = lineAt(monitor.origin) ?? '';
  if (!/^\s*(sentinel monitor |printf '[^']*sentinel monitor [^'\\]* %[sd]\\n' )/.test(line))
    return null;
  if (/[>|;&#]/.test(line)) return null;
  const majority = String(majorityOf(count));
  return change(
    'Set the quorum to a majority of the Sentinels',
    replaceInLine(monitor.origin, /(?<=\s)(?:\d+|"?\$\{?\w+\}?"?)\s*$/, majority),
  );
};

const detectSooner: Rule = (server, { plan }) => {
  const timeoutMs = fittingTimeoutMs(plan.assert.outageBudgetMs ?? 0);
  const name =
    server.kind === 'sentinel' ? 'sentinel down-after-milliseconds' : 'cluster-node-timeout';
  const [origin, another] = settingOrigins(server, name);
  if (!origin || another || timeoutMs === null) return null;
  const [, oldMs] = new RegExp(String.raw`^\s*${name} (?:\S+ )?(\d+)\s*$`).exec(
    lineAt(origin) ?? '',
  ) ?? ['', '0'];
  if (Number(oldMs) <= timeoutMs) return null;
  return change(
    `Lower ${name} to ${timeoutMs}, which fits the outage budget`,
    replaceInLine(origin, /(?<=\s)\d+\s*$/, String(timeoutMs)),
  );
};

const fenceMaster: Rule = (server, { servers }) => {
  const name = 'min-replicas-to-write';
  if (server.kind !== 'data' || settingValue(server, 'cluster-enabled', 'no') !== 'no') return null;
  const pods = servers.reduce(
    (sum, one) => sum + (one.kind === 'data' ? Number(one.replicas) : 0),
    0,
  );
  if (!hasSpareReplica(pods) || !lacksWriteFence(server)) return null;
  return change(`Set ${name} 1; ${writeFenceCost}`, setDirective(server, name, '1'));
};

/** Completes a Role of the pods' service account that names some of the StatefulSet's pods. */
const nameEveryPod: Rule = (server, { setup: { objects } }) => {
  if (server.kind !== 'data') return null;
  const account = server.container.pod.serviceAccountName ?? 'default';
  const bound = objects
    .filter((one) => one.kind === 'RoleBinding' && asMap(one.roleRef).kind === 'Role')
    .filter(({ subjects }) => asList(subjects).some((one) => asMap(one).name === account))
    .map(({ roleRef }) => asMap(roleRef).name);
  const roles = objects.filter((one) => one.kind === 'Role' && bound.includes(one.metadata.name));
  const [found, another] = rulesThatWrite(roles, 'pods');
  if (!found || another) return null;
  const { origin } = found;
  const missing = unnamedPods(server, [found]);
  return change(
    'Let the Role patch every pod of the StatefulSet',
    missing.map((item): Edit => ({ kind: 'append', origin, item })),
  );
};

/** REDIS_PASSWORD is the variable that redis_exporter reads. */
const givePasswordToExporter: Rule = ({ kind, workload, containers }, { plan, setup }) => {
  const { auth } = plan.setup;
  if (kind !== 'data' || auth?.kind !== 'secret' || setup.user !== null || setup.tls) return null;
  const item = {
    name: 'REDIS_PASSWORD',
    valueFrom: { secretKeyRef: { name: auth.name, key: auth.key } },
  };
  const exporters = exporterPorts([workload]);
  const edits = containers
    .filter((one) => exporters.has(`${workload.metadata.name}/${one.name}`) && getsNoPassword(one))
    .map(({ origin }): Edit => ({ kind: 'append', origin: below(origin, 'env'), item }));
  return change("Give the exporter the servers' password from their Secret", edits);
};

/** For each cause, the mistakes that lead to it and have one mechanical correction. */
export const patchRules: Readonly<Partial<Record<CauseId, readonly Rule[]>>> = {
  'address-not-rewritten': [cluster.announceAddress],
  'partial-address-rewrite': [cluster.correctRewrite],
  'placeholder-address': [cluster.correctRewrite, cluster.expandAnnouncedAddress],
  'all-addresses-rewritten': [cluster.correctRewrite],
  'peers-cannot-reach-announced-address': [cluster.expandAnnouncedAddress],
  'nodes-conf-lost': [cluster.claimForNodesConf, cluster.moveNodesConf],
  'nodes-conf-lost-data-kept': [cluster.moveNodesConf],
  'no-replicas': [cluster.addReplicas],
  'full-coverage-required': [cluster.allowPartialCoverage],
  'container-crashes': [makeExecutable, correctSpelling, cluster.skipRewriteAtFirstStart],
  'master-restarted-empty': [persistData],
  'only-copy-not-persisted': [persistData],
  'replica-cannot-sync': [addMasterauth],
  'sentinel-quorum-lost': [lowerQuorum],
  'slow-failure-detection': [detectSooner],
  'old-master-not-fenced': [fenceMaster],
  'service-not-updated': [nameEveryPod],
  'exporter-cannot-connect': [givePasswordToExporter],
};
