import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { faultNames } from '../../src/model/fault.ts';

/**
 * Goal: imports only point down the list of layers of docs/design, the pure folders reach no
 * side effect, and @actions/* and @kubernetes/client-node each have one importer.
 * Method: read every import of src/ as text.
 */
const root = join(import.meta.dirname, '..', '..', 'src');

/** Highest first; folders on one line may not import each other unless listed in `sideways`. */
const layers: readonly (readonly string[])[] = [
  ['.'],
  ['action', 'cli'],
  ['change'],
  ['fix'],
  ['trials'],
  ['run', 'init', 'lint'],
  ['live'],
  ['patch'],
  ['stored'],
  ['redact'],
  ['report'],
  ['source'],
  ['generator'],
  ['workload'],
  ['checker'],
  ['fault'],
  ['topology/cluster', 'topology/replication', 'topology'],
  ['provider'],
  ['remedy'],
  ['kube', 'plan'],
  ['expectations'],
  ['pod'],
  ['redis'],
  ['platform'],
  ['model'],
];
const sideways: ReadonlySet<string> = new Set([
  'cli > action',
  'topology > topology/cluster', // the catalogue names its members
  'topology > topology/replication',
  'topology/cluster > topology',
  'topology/replication > topology',
]);
/** All of topology/ but the forming is pure, and the checker shares it with the live run. */
const pureTopology = /^topology\/(?!.*\bform\.ts$)/;
const pure = ['model', 'checker', 'remedy', 'report', 'plan', 'expectations'];

interface Import {
  readonly from: string;
  readonly to: string;
  readonly typeOnly: boolean;
}

function sources(): string[] {
  return readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.ts'),
  );
}

/** The files of a folder beside src/, by their path from src/ on. */
function sourcesOf(beside: string): string[] {
  return readdirSync(join(root, '..', beside), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => `../${beside}/${name}`);
}

function importsOf(file: string): Import[] {
  const text = readFileSync(join(root, file), 'utf8');
  const found = text.matchAll(
    /^\s*(?:import|export)\s(type\s)?[^'";]*?from\s+'([^']+)'|import\(\s*'([^']+)'\s*\)|^import\s+'([^']+)'/gm,
  );
  return [...found].map((match) => {
    const specifier = match[2] ?? match[3] ?? match[4] ?? '';
    const to = specifier.startsWith('.')
      ? relative(root, join(root, dirname(file), specifier))
      : specifier;
    return { from: file, to, typeOnly: match[1] !== undefined };
  });
}

function rankOf(file: string): number {
  const folder = dirname(file);
  const rank = layers.findIndex((names) =>
    names.some((name) => folder === name || folder.startsWith(`${name}/`)),
  );
  return folder.startsWith('topology/')
    ? layers.findIndex((names) => names.includes('topology'))
    : rank;
}

const imports = sources().flatMap(importsOf);
const own = imports.filter((entry) => entry.to.endsWith('.ts') && !entry.to.startsWith('..'));

test('every folder has a layer', () => {
  expect(sources().length).toBeGreaterThan(30);
  expect(sources().filter((file) => rankOf(file) < 0)).toEqual([]);
});

test('imports only point down the layers', () => {
  const wrong = own.filter(({ from, to }) => {
    if (sideways.has(`${dirname(from)} > ${dirname(to)}`)) return false;
    const down = rankOf(to) - rankOf(from);
    return down < 0 || (down === 0 && dirname(from).split('/')[0] !== dirname(to).split('/')[0]);
  });
  expect(wrong.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
});

/** All that other folders may import. Before you add a file, see whether a listed one has the answer. */
const publicFiles: Readonly<Record<string, readonly string[]>> = {
  source: [
    'gitops/declared-release.ts',
    'gitops/deployers.ts',
    'gitops/find-releases.ts',
    'gitops/helmfile.ts',
    'gitops/repository.ts',
    'login/candidates.ts',
    'login/credentials.ts',
    'login/secret-references.ts',
    'parts/data-loss.ts',
    'parts/declared-servers.ts',
    'parts/declared-setups.ts',
    'parts/part.ts',
    'parts/redis-service.ts',
    'parts/restart-data-loss.ts',
    'parts/server-access.ts',
    'parts/server-groups.ts',
    'parts/services/proxy.ts',
    'parts/services/role-services.ts',
    'parts/wanted-pods.ts',
    'parts/workloads.ts',
    'places.ts',
    'plan-from.ts',
    'prepare-steps.ts',
    'probe-targets.ts',
    'render/chart.ts',
    'render/command.ts',
    'render/manifests.ts',
    'render/outside-references.ts',
    'render/unread-fields.ts',
    'routes/connection.ts',
    'routes/hosts.ts',
    'routes/peer-names.ts',
    'routes/proxy-program.ts',
    'routes/route.ts',
    'routes/routing.ts',
    'safeguards.ts',
    'scheduling/lower-requests.ts',
    'scheduling/unschedulable.ts',
    'select/destructive.ts',
    'select/left-out.ts',
    'select/plan-selection.ts',
    'select/related-objects.ts',
    'select/select-redis.ts',
    'select/supporting-workloads.ts',
    'server-facts.ts',
    'server/likely.ts',
    'server/management.ts',
    'server/mistakes.ts',
    'server/persistence.ts',
    'server/probe-facts.ts',
    'server/repairs.ts',
    'server/second-start.ts',
    'server/server.ts',
    'server/settings.ts',
    'server/signs.ts',
    'server/start-facts.ts',
    'server/supplied.ts',
    'server/texts.ts',
    'server/trace.ts',
    'server/unsupported.ts',
    'server/version.ts',
    'setup.ts',
    'source.ts',
    'stand-ins/secret-uses.ts',
    'stand-ins/stand-ins.ts',
    'step.ts',
    'target/choose-provider.ts',
    'target/fault-fit.ts',
    'target/warnings.ts',
    'target/where.ts',
    'upgrade/image-changes.ts',
    'upgrade/refused-updates.ts',
    'upgrade/render-upgrade.ts',
    'upgrade/rollout.ts',
  ],
  checker: [
    'advice-catalogue.ts',
    'applications/route-results.ts',
    'applications/routes.ts',
    'applications/workloads/exempt-clients.ts',
    'applications/workloads/refusals.ts',
    'applications/workloads/scope.ts',
    'applications/workloads/timeline.ts',
    'availability/failover-statistics.ts',
    'availability/latencies.ts',
    'availability/outage/rescued.ts',
    'availability/scaled-down.ts',
    'availability/votes.ts',
    'causes/catalogue.ts',
    'compare-routes.ts',
    'compose.ts',
    'counter/ledgers.ts',
    'course/course.ts',
    'data/stalled-read.ts',
    'diagnostics/servers.ts',
    'evaluate.ts',
    'excuses.ts',
    'expectations.ts',
    'failover-facts.ts',
    'fixes/advice.ts',
    'fixes/fix.ts',
    'fixes/snippets.ts',
    'fixes/tailor.ts',
    'guards/gaps.ts',
    'history.ts',
    'index-evidence.ts',
    'loads/catalogue.ts',
    'profile/replica-differences.ts',
    'questions.ts',
    'run-index.ts',
    'structure/first-step-clients.ts',
    'structure/stall-rules.ts',
    'upgrade-facts.ts',
    'verdict/second-run.ts',
    'warnings/catalogue.ts',
    'warnings/last-save.ts',
    'warnings/settings.ts',
  ],
};

test.each(Object.entries(publicFiles))(
  'other folders import all the public files of %s/, and no others',
  (folder, names) => {
    const isInside = (file: string) => file.startsWith(`${folder}/`);
    const listed = names.map((name) => `${folder}/${name}`);
    const entering = own.filter(({ from, to }) => isInside(to) && !isInside(from));
    const wrong = entering.filter(({ to }) => !listed.includes(to));
    expect(wrong.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
    expect(listed.filter((file) => !entering.some(({ to }) => to === file))).toEqual([]);
  },
);

/** Highest first. The files directly in `run/` and `checker/` join these folders, or are shared by them. */
const subfolders: Readonly<Record<string, readonly string[]>> = {
  run: [
    'stages',
    'clients',
    'consumers',
    'routes',
    'fault',
    'load',
    'data',
    'evidence',
    'applications',
    'profile',
    'outside',
    'setup',
    'find',
    'undo',
    'watch',
    'client-package',
  ],
  checker: [
    'course',
    'causes',
    'warnings',
    'seen',
    'fixes',
    'applications',
    'clients',
    'verdict',
    'loads',
    'counter',
    'data',
    'availability',
    'structure',
    'guards',
    'diagnostics',
    'profile',
  ],
};
/** The imports that still point up. Remove entries from this list, and add none. */
const upward = [
  'run/evidence/around-fault.ts > fault',
  'run/evidence/audit.ts > fault',
  'run/evidence/exporters.ts > fault',
  'run/find/ask-servers.ts > setup',
  'run/find/live-plan.ts > fault',
  'run/find/multiple-setups.ts > setup',
  'run/load/load.ts > fault',
  'run/profile/lint-settings.ts > evidence',
  'run/watch/unpullable-images.ts > setup',
  'checker/applications/connections/rows.ts > warnings',
  'checker/availability/outage/surviving-gaps.ts > data',
  'checker/data/one-owner.ts > loads',
  'checker/diagnostics/server-log.ts > fixes',
  'checker/guards/failing-baseline.ts > availability',
  'checker/guards/load.ts > availability',
  'checker/guards/load.ts > structure',
  'checker/guards/require-coverage.ts > structure',
  'checker/guards/shortfall.ts > structure',
  'checker/structure/plain-clients.ts > data',
];

test('inside run/ and checker/, imports point down their subfolders', () => {
  const placeOf = (file: string) => {
    const [top = '', folder = '', below] = file.split('/');
    return { top, folder, rank: below && subfolders[top]?.indexOf(folder) };
  };
  expect(sources().filter((file) => placeOf(file).rank === -1)).toEqual([]);
  const wrong = own.flatMap(({ from, to }) => {
    const [a, b] = [placeOf(from), placeOf(to)];
    return a.top === b.top && Number(a.rank) > Number(b.rank) ? `${from} > ${b.folder}` : [];
  });
  expect([...new Set(wrong)].sort()).toEqual(upward.toSorted());
});

test('what is true of one topology only stays in its folder: the catalogue and the former know them', () => {
  const wrong = own.filter(({ from, to }) => {
    const folder = dirname(to);
    return (
      /^topology\/(?!violation-text$)./.test(folder) && // words for all of them
      dirname(from) !== folder &&
      !['topology/catalogue.ts', 'topology/form.ts'].includes(from)
    );
  });
  expect(wrong.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
});

test('only the catalogue imports the folder of a workload', () => {
  const workloadOf = (file: string) => /^(workload|checker\/loads)\/[^/]+\//.exec(file)?.[0];
  const entering = own.filter(
    ({ from, to }) => workloadOf(to) && workloadOf(from) !== workloadOf(to),
  );
  expect([...new Set(entering.map(({ from }) => from))].sort()).toEqual([
    'checker/loads/catalogue.ts',
    'workload/drivers.ts',
    'workload/protocols.ts',
  ]);
});

test('availability and structure import nothing about counters', () => {
  const wrong = own.filter(
    ({ from, to }) =>
      /^checker\/(availability|structure)\//.test(from) && /^checker\/(counter\/|loads\/)/.test(to),
  );
  expect(wrong.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
});

const readsMaxmemory =
  /(remedy\/\w+|fix\/(replacement\/)?settings|server\/facts|keyspace|capacity|read-memory|read-profile|replica-differences|data-loss|drift|rules\/resources|server\/persistence)\.ts$/;

test('fault-specific logic stays in the fault’s file: no other layer tests its name', () => {
  const wrong = sources()
    .filter((file) => !/^(fault|model)\//.test(file))
    .flatMap((file) => {
      const text = readFileSync(join(root, file), 'utf8').replaceAll(/^\s*(\/?\*|\/\/).*$/gm, '');
      return (
        faultNames
          // `none` is that there is none; Kubernetes has a field partition
          .filter((name) => name !== 'none')
          .filter((name) => !(name === 'partition' && file.startsWith('kube/')))
          // a plan says which writes may be lost, and the API has a subresource scale
          .filter((name) => !(name === 'loss' && file.startsWith('plan/')))
          .filter((name) => !(name === 'scale' && file.includes('/kube-api/')))
          // Redis has a setting maxmemory
          .filter((name) => !(name === 'maxmemory' && readsMaxmemory.test(file)))
          // Redis has a command FAILOVER
          .filter((name) => !(name === 'failover' && file === 'live/acl.ts'))
          // Helm has a command upgrade
          .filter(
            (name) =>
              !(
                name === 'upgrade' &&
                /^(kube\/helm|run\/setup\/chart)\/|\/(helm-installs|upgrade-steps)\.ts$/.test(file)
              ),
          )
          // the required check has a stage upgrade
          .filter((name) => !(name === 'upgrade' && /^(action\/)?change[/-]/.test(file)))
          // an HTTP request has an event upgrade
          .filter((name) => !(name === 'upgrade' && file === 'pod/prober.ts'))
          // a stall of the host is a doubt and an excuse
          .filter((name) => !(name === 'stall' && file.startsWith('checker/')))
          // ip-route has a route type blackhole
          .filter((name) => !(name === 'blackhole' && file.endsWith('/sandbox.ts')))
          .filter((name) => new RegExp(`['"]${name}['"]`).test(text))
          .map((name) => `${file} asks for ${name}`)
      );
    });
  expect(wrong).toEqual([]);
});

test('no import cycle, not even of types, in src/ and scripts/', () => {
  const next = new Map<string, string[]>();
  const scripts = sourcesOf('scripts').flatMap(importsOf);
  expect(scripts.length).toBeGreaterThan(50);
  for (const { from, to } of [...own, ...scripts]) {
    if (to.endsWith('.ts')) next.set(from, [...(next.get(from) ?? []), to]);
  }
  const done = new Set<string>();
  const circles: string[] = [];
  const walk = (file: string, path: readonly string[]): void => {
    const at = path.indexOf(file);
    if (at >= 0) circles.push([...path.slice(at), file].join(' > '));
    if (at >= 0 || done.has(file)) return;
    for (const to of next.get(file) ?? []) walk(to, [...path, file]);
    done.add(file);
  };
  for (const file of next.keys()) walk(file, []);
  expect(circles).toEqual([]);
});

/** A text of a finding or of what is wrong, read by code: by a regular expression or as a part of a string. */
const readsWords = [
  /\.(test|exec)\([^;]*?\b(observed|evidence|wrongText|why|note)\b/,
  /\b(observed|evidence|why|note)\b[^;,]{0,40}\.(match|matchAll|search|includes|startsWith|endsWith|replace|replaceAll|split)\(/,
  /wrongText\([^;]*?\)\.(match|matchAll|search|includes|startsWith|endsWith|replace|replaceAll|split)\(/,
];
const isReadingWords = (text: string) =>
  text
    .split('\n')
    .some((_, at, lines) =>
      readsWords.some((pattern) => pattern.test(lines.slice(at, at + 3).join(' '))),
    );

test.each([
  '/no replicas/.test(f.observed)',
  "f.evidence.some((line) => line.includes('dials'))",
  'const owners = /from (\\w+)/.exec(finding.evidence.join())',
  "finding.why?.startsWith('Split brain')",
  "wrongText(wrong).includes('both claim')",
  'const match = finding.observed\n    .match(/got/)',
])('code that reads words is found: %s', (text) => {
  expect(isReadingWords(text)).toBe(true);
});

test('no code parses a message: causes match on symptoms', () => {
  const wrong = sources().filter((file) => isReadingWords(readFileSync(join(root, file), 'utf8')));
  expect(wrong).toEqual([]);
  // what the checker reads as text is evidence: answers of Redis, addresses, what the run wrote of a start
  const literal = /[=(,:[>]\s*\/(?![/*]).+\/[gimsuy]*[,;.)\]]/;
  const readers = sources()
    .filter((file) => file.startsWith('checker/'))
    .filter((file) => literal.test(readFileSync(join(root, file), 'utf8')));
  expect(readers.sort()).toEqual([
    'checker/causes/context.ts',
    'checker/causes/topology/addresses.ts',
    'checker/clients/client-symptoms.ts',
    'checker/data/one-owner.ts',
    'checker/data/stalled-read.ts',
    'checker/diagnostics/server-log.ts',
  ]);
});

/** The files in some folders whose code, without comments and texts, matches. */
function readersOf(folders: RegExp, pattern: RegExp): string[] {
  return sources()
    .filter((file) => folders.test(file))
    .filter((file) => {
      const text = readFileSync(join(root, file), 'utf8');
      return pattern.test(text.replaceAll(/^\s*(\/?\*|\/\/).*$|'[^'\n]* [^'\n]*'/gm, ''));
    })
    .sort();
}

/**
 * A read of one of the fields. A key in a literal and the name in a path are no reads, and a
 * program's own environment, such as `process.env`, is not a container's.
 */
const readsPodField =
  /(?<!['|])\b(envFrom|volumeMounts)\b(?!\??:)|(?<!process|search|given|guards|context|options|helm|\.\.)\.env\b|(?<!path: )\[[^\]\n]*'(env|envFrom|volumeMounts)'\]|\benv\b[^=;()]*\} = (asMap\()?\w*\.?(spec|container)\b|\b(asList|asMap|textsIn)\(env\)|\b(field|entriesOf)\(\w+, '(env|envFrom|volumeMounts)'/;

test.each([
  ['asList(container.volumeMounts)', true],
  ['({ volumeMounts }) => volumeMounts', true],
  ['asList(asMap(container).env)', true],
  ['const { env } = asMap(container);', true],
  ["valueAt(container, ['envFrom'])", true],
  ["below(origin, 'volumeMounts')", false],
  ['{ volumeMounts: [] }', false],
  ['process.env.HOME', false],
])('%s reads the variables or mounts of a container: %s', (code, reads) => {
  expect(readsPodField.test(code)).toBe(reads);
});

test("only kube/resolved/ reads a container's variables and mounts", () => {
  // Validation reads what may be malformed, and the embedded agent is a kubelet of its own.
  const guarded = /^(?!kube\/(resolved|validation)\/|provider\/embedded\/agent\/)/;
  const writers = [
    'kube/repeated-variables.ts',
    'patch/goals/setting.ts',
    'run/setup/harness/bullmq-app.ts',
    'run/setup/harness/generator-job.ts',
    'run/setup/harness/own-app.ts',
    'run/undo/redis-keys.ts',
    'kube/secret.ts',
    'source/render/unread-fields.ts',
    'source/scheduling/lower-requests.ts',
  ];
  const redactionByLocation = ['redact/hidden-places.ts'];
  // The `env` of a kubeconfig's plugin, a program, a client's app or a generator of kustomize.
  const otherEnv = [
    'kube/client/exec-plugin.ts',
    'provider/kind/container-runtime.ts',
    'run/clients/client-objects.ts',
    'source/gitops/flux/references.ts',
    'kube/kustomize/pieces.ts',
  ];
  expect(readersOf(guarded, readsPodField)).toEqual(
    [...writers, ...redactionByLocation, ...otherEnv].sort(),
  );
});

/** The API server's default for `replicas` or a grace period, as a fallback or as a constant. */
const suppliesWorkloadDefault =
  /\breplicas('\]\))?\s+(\?\?|\|\|) 1\b|[{,] replicas = 1\b|[gG]race\w*Seconds\w*\)?(\s+\?\?|\s+\|\||,| =|:)\s+30\b/;

test.each([
  ['Number(asMap(spec).replicas ?? 1)', true],
  ["valueAt(spec, ['replicas']) ?? 1", true],
  ['const { template, replicas = 1 } = spec;', true],
  ['pod.terminationGracePeriodSeconds ??\n  30', true],
  ['numberOr(pod.terminationGracePeriodSeconds, 30)', true],
  ['const defaultGraceSeconds = 30;', true],
  ['status.replicas ?? 0', false],
  ['{ replicas: 1, terminationGracePeriodSeconds: 2 }', false],
])("%s supplies a workload's default: %s", (code, supplies) => {
  expect(suppliesWorkloadDefault.test(code)).toBe(supplies);
});

test("one file supplies the defaults of a workload's replicas and grace period", () => {
  // The embedded agent has the controllers and the kubelet, which read typed objects of their own.
  expect(readersOf(/^(?!provider\/embedded\/agent\/)/, suppliesWorkloadDefault)).toEqual([
    'model/kube/workload.ts',
  ]);
});

test('one file parses quantities and rounds them to bytes', () => {
  expect(readersOf(/./, /\[KMGT?P?E?\]i\||\/ oneUnit\b|\boneUnit\)\)/)).toEqual([
    'kube/validation/quantity.ts',
  ]);
});

test('only logins, routes and the search for clients reveal a variable from a Secret', () => {
  expect(readersOf(/^(source|lint|init)\//, /\breveal(ed\w+)?\(/)).toEqual([
    'lint/replaced-address.ts',
    'lint/rules/client-login.ts',
    'source/login/candidates.ts',
    'source/routes/routing.ts',
    'source/routes/settings.ts',
    'source/server/login.ts',
    'source/server/texts.ts',
  ]);
});

test('the pure folders import no side effects', () => {
  const isPure = (file: string) =>
    pure.some((folder) => file.startsWith(`${folder}/`)) || pureTopology.test(file);
  const wrong = imports.filter(
    ({ from, to, typeOnly }) =>
      isPure(from) &&
      !typeOnly &&
      (to.startsWith('node:') ||
        ['platform', 'provider', 'kube'].some((folder) => to.startsWith(`${folder}/`))),
  );
  expect(wrong.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
});

test('of the layers with side effects, the checker reads only traits of faults and pure topology', () => {
  const wrong = own.filter(
    ({ from, to }) =>
      from.startsWith('checker/') &&
      /^(fault|topology|provider)\//.test(to) &&
      to !== 'fault/catalogue.ts' &&
      !pureTopology.test(to),
  );
  expect(wrong.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
});

test('change/ and fix/ make their runs through trials/, and launch makes one run', () => {
  const wrong = own.filter(
    ({ from, to }) =>
      /^(change|fix)\//.test(from) && /^(run\/launch|trials\/jobs\/(?!capacity))/.test(to),
  );
  expect(wrong.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
  expect(readersOf(/^(change|fix|run)\//, /(?<!function )\blaunch\(/)).toEqual([]);
  expect(readersOf(/./, /(?<!function )\brunPlan\(/)).toEqual(['run/launch.ts']);
});

test('one function says whether a finding failed unexpectedly', () => {
  expect(readersOf(/./, /=== 'fail' &&\s+!(\w+\.)?expectedRed/)).toEqual([
    'model/verdict/finding.ts',
  ]);
});

test('the architecture page lists the layers in their order', () => {
  const page = readFileSync(join(root, '../docs/design/README.md'), 'utf8').split('\n## ')[1] ?? '';
  const listed = [...page.matchAll(/^\| (`\w+\/`[^|]*)/gm)].flatMap(([, cell]) =>
    cell.match(/\w+/g),
  );
  expect(listed).toEqual(layers.flat().filter((name) => /^\w+$/.test(name)));
});

test('the heavy libraries have one folder that imports them', () => {
  const importers = (library: string) => [
    ...new Set(imports.filter(({ to }) => to.startsWith(library)).map(({ from }) => dirname(from))),
  ];
  expect(importers('@actions/').filter((folder) => folder !== 'action')).toEqual([]);
  expect(
    importers('@kubernetes/client-node').filter((folder) => !folder.startsWith('kube')),
  ).toEqual([]);
});

test('one function pairs the clients of two releases', () => {
  expect(readersOf(/./, /\bpairClients\(/)).toEqual([
    'change/compare/changed-routes.ts',
    'model/application/pairing.ts',
    'source/routes/routing.ts',
  ]);
  // Only the pairing makes this field. The others hand it on, or restore it for an old report.
  expect(readersOf(/^(?!checker\/data|run\/evidence)/, /(?<!readonly )\bformerly(:| =)/)).toEqual([
    'change/compare/changed-routes.ts',
    'expectations/route-changes.ts',
    'model/application/pairing.ts',
    'run/routes/plan-tries.ts',
    'source/routes/routing.ts',
    'stored/migrate.ts',
  ]);
});

test("only a command's entry allows the programs of a repository", () => {
  expect(readersOf(/./, /\ballowingPrograms\b|\brun(Helmfile|Render): true/)).toEqual([
    'action/change-step.ts',
    'action/main-step.ts',
    'api.ts',
    'cli.ts',
    'cli/change-command.ts',
    'model/release-file.ts',
    // This passes the flag on.
    'plan/resolve.ts',
  ]);
});

/** Programs that run in pods, and the embedded node with the scripts of its containers. */
const onHost = /^(?!pod[./]|generator\/|provider\/embedded\/agent\/)/;

/** As `readersOf`, but with the texts, because code between two of them would be lost. */
function filesWith(folders: RegExp, pattern: RegExp): string[] {
  const code = (file: string) =>
    readFileSync(join(root, file), 'utf8').replaceAll(/^\s*(\/?\*|\/\/).*$/gm, '');
  return sources()
    .filter((file) => folders.test(file) && pattern.test(code(file)))
    .sort();
}

const reachesTerminal =
  /\bprocess\.(std(out|err)\b(?!\.(isTTY|columns)\b)|emitWarning)|\bstd(out|err)\b[^=;\n]*\} = process\b|\bconsole\.\w|'node:(process|console)'|\bwrite\w*\([12],|\bstdio: ('inherit'|\[[^,\]]*,[^\]]*'inherit')/;

test.each([
  ["process.stderr.write('a')", true],
  ['const { stdout } = process;', true],
  ['open({ stream: process.stdout })', true],
  ['console.error(error)', true],
  ['writeSync(2, text)', true],
  ["stdio: ['ignore', 'pipe', 'inherit']", true],
  ["stdio: ['inherit', 'pipe', 'pipe']", false],
  ['process.stdout.isTTY', false],
])('%s reaches the terminal: %s', (code, reaches) => {
  expect(reachesTerminal.test(code)).toBe(reaches);
});

test('only the outlet reaches the terminal', () => {
  expect(filesWith(onHost, reachesTerminal)).toEqual([]);
});

test("few files use the outlet's door for unfiltered text", () => {
  const staticText = ['cli.ts'];
  const filteredBeforeLayout = [
    'cli/clean-command.ts',
    'cli/plan-command.ts',
    'cli/print-summary.ts',
    'cli/run-command.ts',
  ];
  const noText = ['platform/unexpected.ts'];
  expect(filesWith(/./, /import \{[^}]*\bverbatim\b|\* as \w+ from '.*outlet/)).toEqual(
    [...staticText, ...filteredBeforeLayout, ...noText].sort(),
  );
});

test("one file writes each of the Action's log, summary, outputs and state", () => {
  expect(filesWith(/./, /import (?!\* as core ).* from '@actions\/core'/)).toEqual([]);
  const writes = /\bcore\.(?!get|setSecret|summary|setOutput|saveState)[a-z]/;
  expect(filesWith(/^action\//, writes)).toEqual(['action/step-log.ts']);
  expect(filesWith(/./, /\bcore\.summary/)).toEqual(['action/summary.ts']);
  // These two hold only verdicts, numbers, ids and paths.
  expect(filesWith(/./, /\bcore\.setOutput/)).toEqual(['action/outputs.ts']);
  expect(filesWith(/./, /\bcore\.saveState/)).toEqual(['action/state.ts']);
});

test('whoever fills a report folder, a summary or a comment filters what goes there', () => {
  const publishes =
    /(?<!function )\b((folder|target)\??\.write|openNdjson|writeOverview|addToSummary|comment(Note|Part|Verdict))\(/;
  const filtering = filesWith(onHost, /\b(shownIn|hideInError|redact|redactByPattern)\b/);
  const fromFilteredResults = [
    'action/baseline.ts',
    'action/run-step.ts',
    'action/summary.ts',
    'action/trend-step.ts',
    'cli/merge-command.ts',
    'fix/page.ts',
    'stored/matrix-folders.ts',
    'stored/trend-folders.ts',
  ];
  const historyOfRequests = ['run/load/generators/pod-load.ts', 'run/load/recorded-load.ts'];
  expect(filesWith(onHost, publishes).filter((file) => !filtering.includes(file))).toEqual(
    [...fromFilteredResults, ...historyOfRequests].sort(),
  );
});

test('no other code writes a file', () => {
  const writes = /\b(writeFile|appendFile|createWriteStream|copyFile|cp|writeSync)(Sync)?\(/;
  const output = [
    'action/history.ts',
    'lint/sarif.ts',
    'platform/ndjson/torn-line.ts',
    'platform/ndjson/writer.ts',
    'platform/own-files.ts',
    'platform/unexpected.ts', // standard output, where that is a file
    'stored/part-folders.ts',
  ];
  const usersFiles = ['fix/user-files.ts', 'init/new-files.ts'];
  expect(filesWith(onHost, /(?<!function )\bwriteOwnFile\(/)).toEqual([
    'action/comment.ts',
    'change/change-page.ts',
    'stored/overview.ts',
    'stored/report-folder.ts',
    'trials/stored-runs.ts',
  ]);
  // These write private copies, caches and state, which nobody is shown.
  const isPrivate =
    /^(change\/base\/|fix\/replacement\/offer|kube\/helm\/|patch\/draft|platform\/(own-checkout|private-folder|program-download)|provider\/|run\/(client-package|undo)\/|source\/render\/|stored\/failed-run)/;
  expect(filesWith(onHost, writes).filter((file) => !isPrivate.test(file))).toEqual(
    [...output, ...usersFiles].sort(),
  );
});
