import { existsSync } from 'node:fs';
import { chmod, mkdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type BuildOptions, build, type Plugin } from 'esbuild';
import { scriptLibraries } from '../src/model/client/script-libraries.ts';
import { ownTexts } from '../src/redact/own-texts.ts';
import { apiDeclarations } from './api-declarations.ts';
import { licenceNotices } from './licence-notices.ts';

/**
 * Builds dist/: `pod.cjs` and `ioredis.cjs`, which run inside the cluster, and `index.cjs` with its
 * stubs, which the Action and the command run and the API exports.
 * Bundles are minified, but keep their names and have short lines. They hold no path of this machine.
 * A bundle that contains packages has their licence notices beside it, in BUNDLE.LICENSES.txt.
 */

const root = resolve(fileURLToPath(import.meta.url), '../..');

/** A ConfigMap holds 1 MiB, and `kubectl apply` keeps a copy in an annotation of 256 KiB. */
export const podBundleLimitBytes = 200 * 1024;

/** GitHub runs an Action on no later Node, and the Action shares its bundle with the command. */
const actionNode = 24;
/** The oldest Node of package.json. */
const commandNode = 26;

/** What each stub runs, and its oldest Node. The entries do their work when they are loaded. */
const entries = [
  { stub: 'action.cjs', run: 'runAction', source: 'src/main.ts', node: actionNode },
  { stub: 'post.cjs', run: 'runPost', source: 'src/post.ts', node: actionNode },
  { stub: 'cli.cjs', run: 'runCli', source: 'src/cli.ts', node: commandNode },
  // A job or embedded's agent, which the Action also starts with its own Node.
  { stub: 'child.cjs', run: 'runChild', source: 'src/cli.ts', node: actionNode },
  // A worker thread. A bundle of its own would repeat the checker.
  {
    stub: 'judge.cjs',
    run: 'runJudge',
    source: 'src/run/fault/judge/thread-main.ts',
    node: actionNode,
  },
] as const;

const apiSource = 'src/api.ts';

const common: BuildOptions = {
  absWorkingDir: root,
  bundle: true,
  platform: 'node',
  target: `node${actionNode}`,
  conditions: ['bundle'], // of the imports in package.json
  format: 'cjs',
  // For an error that nobody catches, Node prints the line of source and the names in the stack.
  minifyWhitespace: true,
  minifySyntax: true,
  lineLimit: 160,
  charset: 'utf8',
  legalComments: 'none',
  logLevel: 'warning',
};

async function bundle(options: BuildOptions & { readonly outfile: string }): Promise<void> {
  const { metafile } = await build({ ...common, ...options, metafile: true });
  const notices = licenceNotices(basename(options.outfile), metafile, root);
  const file = `${options.outfile}.LICENSES.txt`;
  await (notices === null ? rm(file, { force: true }) : writeFile(file, notices));
}

/** The library of the client in the default run, which downloads nothing. */
async function buildIoredis(outDir: string): Promise<void> {
  const manifest = await readFile(join(root, 'node_modules/ioredis/package.json'), 'utf8');
  const { version } = JSON.parse(manifest) as { version: string };
  const pinned = scriptLibraries.ioredis.version;
  if (version !== pinned) {
    throw new Error(`node_modules has ioredis ${version}, but the client catalogue has ${pinned}`);
  }
  await bundle({
    stdin: { contents: "module.exports = require('ioredis');", resolveDir: root },
    outfile: join(outDir, 'ioredis.cjs'),
    minifyIdentifiers: true, // the bundle goes into a ConfigMap
    keepNames: true, // the app reports an error by the name of its class
    external: ['supports-color'], // optional for `debug`, and only here by chance
  });
}

/**
 * Writes pod.cjs and ioredis.cjs, and returns the size of pod.cjs in bytes.
 * @throws Error when it is over the limit
 */
export async function buildPod(outDir: string): Promise<number> {
  await buildIoredis(outDir);
  const outfile = join(outDir, 'pod.cjs');
  await bundle({
    entryPoints: ['src/pod.ts'],
    outfile,
  });
  const { size } = await stat(outfile);
  if (size > podBundleLimitBytes) {
    throw new Error(`pod.cjs has ${size} bytes; at most ${podBundleLimitBytes} fit a ConfigMap`);
  }
  return size;
}

/** Writes index.cjs, where each entry waits to be loaded, its stubs and thread.cjs. */
export async function buildEntries(outDir: string): Promise<void> {
  const lines = entries.map(
    ({ run, source }) => `export const ${run} = () => import('./${source}');`,
  );
  lines.push(`export * as api from './${apiSource}';`);
  await bundle({
    stdin: { contents: lines.join('\n'), resolveDir: root, sourcefile: 'entries.ts', loader: 'ts' },
    outfile: join(outDir, 'index.cjs'),
    banner: { js: "const bundleUrl=require('node:url').pathToFileURL(__filename).href;" },
    define: {
      'import.meta.url': 'bundleUrl',
      'import.meta.dirname': '__dirname',
      // undici's switch for bundles: drops its second, experimental HTTP parser of 170 KB.
      esbuildDetection: '"bundled"',
    },
    plugins: [
      withoutHttpClient,
      withoutApiClients,
      withoutWebStreams,
      withoutInterceptors,
      withoutFetch,
      withoutSimdParser,
      withOwnGlobals,
      withOwnTexts,
    ],
  });
  // Apart, so that a worker thread does not load all of index.cjs.
  await bundle({
    entryPoints: ['src/stored/thread-main.ts'],
    outfile: join(outDir, 'thread.cjs'),
  });
  for (const { stub, run, node } of entries) {
    await writeFile(join(outDir, stub), stubText(run, node));
    await chmod(join(outDir, stub), 0o755);
  }
}

/** Writes api.cjs, a stub whose exports Node can tell without running it, and its types. */
export async function buildApi(outDir: string): Promise<void> {
  const { text, values } = apiDeclarations(root, apiSource);
  const lines = [
    "'use strict';",
    "const { api } = require('./index.cjs');",
    ...values.map((name) => `exports.${name} = api.${name};`),
  ];
  await writeFile(join(outDir, 'api.cjs'), `${lines.join('\n')}\n`);
  await writeFile(join(outDir, 'api.d.cts'), text);
}

/**
 * Compiling the bundle takes a third of a short command's time. The cache is the user's own, because
 * Node's default is in the temporary folder, where another user could plant code.
 */
const withCompileCache = `var env = process.env;
  var cache = env.XDG_CACHE_HOME || (env.HOME && env.HOME + '/.cache');
  if (cache) require('node:module').enableCompileCache(cache + '/redis-k8s-chaos/compiled');
  `;

/** Plain old JavaScript: a Node of any age has to be able to read the remedy. */
export function stubText(run: string, oldestNode: number): string {
  return `#!/usr/bin/env node
'use strict';
if (parseInt(process.versions.node, 10) >= ${oldestNode}) {
  ${run === 'runCli' ? withCompileCache : ''}require('./index.cjs').${run}();
} else {
  console.error(
    'redis-k8s-chaos needs Node 26 or newer; this is Node ' + process.versions.node + '. ' +
      'Get it from https://nodejs.org, or in a workflow with actions/setup-node and node-version: 26.'
  );
  process.exitCode = 3;
}
`;
}

/**
 * @actions/core needs its HTTP client only for OIDC tokens, which nothing here asks for; it would
 * bring a second undici of 400 KB.
 */
const withoutHttpClient = leaveOut('@actions/http-client', /^@actions\/http-client/, [
  'HttpClient',
  'BearerCredentialHandler',
]);

/**
 * KubeConfig needs client-node's generated code only for `makeApiClient`, which nothing here calls; it
 * would bring 370 KB of models.
 */
const withoutApiClients = leaveOut(
  'the API clients of @kubernetes/client-node',
  /^\.\/gen\/index\.js$/,
  ['createConfiguration', 'ServerConfiguration'],
);

/** Exec and port-forward use `ws`, so nothing needs these 45 KB. */
const withoutWebStreams = leaveOut(
  "undici's WebSocket and EventSource",
  /^\.\/lib\/web\/(websocket|eventsource)\//,
  [
    'CloseEvent',
    'ErrorEvent',
    'MessageEvent',
    'WebSocket',
    'ping',
    'WebSocketStream',
    'WebSocketError',
    'EventSource',
  ],
);

/** Nothing here mocks a request or composes a dispatcher. */
const withoutInterceptors = leaveOut(
  "undici's mocks, interceptors and cache stores",
  /^\.\/lib\/(mock|interceptor|cache)\//,
  ['MockCallHistory', 'MockCallHistoryLog'],
);

/** Requests use undici's lower interfaces, or Node's own `fetch`. */
const withoutFetch: Plugin = {
  name: "without undici's fetch",
  setup(build) {
    leaveOut(
      "undici's fetch, its cache and its cookies",
      /^\.\/lib\/web\/(fetch(\/request|\/response)?|cookies|cache\/cachestorage)$/,
      ['fetch', 'Request', 'Response'],
    ).setup(build);
    // undici creates its cache as it loads.
    build.onLoad({ filter: /undici[\\/]index\.js$/ }, async ({ path }) => ({
      contents: (await readFile(path, 'utf8')).replace('new CacheStorage(kConstruct)', 'undefined'),
    }));
  },
};

/** undici falls back to its plain parser, which runs on every processor. This one has 70 KB. */
const withoutSimdParser = leaveOut("undici's SIMD parser", /llhttp_simd-wasm\.js$/, []);

/**
 * undici keeps its default dispatcher in a global that Node's `fetch` shares. Under a name of our
 * own, the API neither replaces the dispatcher of its caller nor goes through that one's proxy or mock.
 */
const withOwnGlobals: Plugin = {
  name: 'own globals',
  setup({ onLoad }) {
    onLoad({ filter: /undici[\\/]lib[\\/]global\.js$/ }, async ({ path }) => ({
      contents: (await readFile(path, 'utf8')).replaceAll(
        'undici.globalDispatcher',
        'redis-k8s-chaos.dispatcher',
      ),
    }));
    // tslib would copy its helpers to the global object too.
    onLoad({ filter: /tslib[\\/]tslib\.js$/ }, async ({ path }) => ({
      contents: (await readFile(path, 'utf8')).replaceAll(
        'createExporter(root',
        'createExporter({}',
      ),
    }));
  },
};

/** The filter of secrets has to know the tool's own texts, and a release has no src/ to read. */
const withOwnTexts: Plugin = {
  name: 'own texts',
  setup({ onLoad }) {
    onLoad({ filter: /redact[\\/]own-texts\.ts$/ }, () => ({
      contents: `let texts;
export function ownTexts(part) {
  texts ??= ${JSON.stringify(ownTexts('').toSorted().join('\n'))}.split('\\n');
  return texts.filter((text) => text.includes(part));
}`,
    }));
  },
};

/** Puts classes that throw when they are used in the place of the modules that match. */
function leaveOut(what: string, filter: RegExp, names: readonly string[]): Plugin {
  return {
    name: `without ${what}`,
    setup({ onResolve, onLoad }) {
      const namespace = `without ${what}`;
      onResolve({ filter }, () => ({ path: what, namespace }));
      onLoad({ filter: /.*/, namespace }, () => ({
        contents: `class LeftOut {
  constructor() { throw new Error(${JSON.stringify(`${what}: left out of this bundle`)}); }
}
export { ${names.map((name) => `LeftOut as ${name}`).join(', ')} };`,
      }));
    },
  };
}

if (import.meta.main) {
  const outDir = join(root, 'dist');
  await mkdir(outDir, { recursive: true });
  console.log(`dist/pod.cjs ${await buildPod(outDir)} bytes`);
  if (entries.every(({ source }) => existsSync(join(root, source)))) await buildEntries(outDir);
  await buildApi(outDir);
}
