'use strict';
// `npm run bench -- NAME [ARGUMENTS]` runs one benchmark. bench/README.md describes them.
const { join } = require('node:path');
const { ensureNodeModules, root, runScript } = require('./prepare.cjs');

/** Each benchmark's file in bench/. */
const benchmarks = {
  chart: 'chart.ts',
  check: 'check.ts',
  checker: 'checker.ts',
  clients: 'clients.ts',
  crash: 'crash.ts',
  default: 'default-run.ts',
  election: 'election.ts',
  fill: 'fill.ts',
  fix: 'fix.ts',
  'hard-starts': 'hard-starts.ts',
  init: 'init.ts',
  judging: 'judging.ts',
  kind: 'kind-reuse.ts',
  'kind-images': 'kind-images.ts',
  'kind-sentinel': 'kind-sentinel.ts',
  lines: 'event-lines.ts',
  lint: 'lint.ts',
  live: 'live.ts',
  load: 'load.ts',
  objection: 'objection.ts',
  overhead: 'overhead.ts',
  porcupine: 'porcupine.ts',
  probes: 'probes.ts',
  'pull-request': 'pull-request.ts',
  redact: 'redact.ts',
  'required-check': 'required-check.ts',
  routes: 'routes.ts',
  scale: 'scale.ts',
  serve: 'serve.ts',
  starved: 'starved.ts',
  suite: 'suite.ts',
  tests: 'tests.ts',
  tilt: 'tilt.ts',
  trend: 'trend.ts',
  tutorial: 'tutorial.ts',
};

if (require.main === module) {
  const [name, ...args] = process.argv.slice(2);
  if (!Object.hasOwn(benchmarks, name)) {
    console.error(`bench: name one of: ${Object.keys(benchmarks).join(', ')}`);
    process.exit(64);
  }
  ensureNodeModules();
  runScript([join(root, 'bench', benchmarks[name]), ...args]);
}

module.exports = { benchmarks };
