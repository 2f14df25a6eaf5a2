'use strict';
// `npm start -- ARGS`: the main job on a fresh machine. Brings what is missing, then `run ARGS`.
const { join } = require('node:path');
const { ensureNodeModules, ensurePackages, root, runScript } = require('./prepare.cjs');

const args = process.argv.slice(2);
const provider =
  args.find((arg) => arg.startsWith('--provider='))?.slice(11) ??
  args[args.indexOf('--provider') + 1];
const elsewhere = args.some((arg) => arg.startsWith('--provider')) && provider !== 'embedded';
ensureNodeModules();
if (!elsewhere && !args.includes('--help') && !args.includes('-h')) ensurePackages();
// This shows the shipped set-up, even in a clone that has a plan.
process.env.REDIS_K8S_CHAOS_NPM_START = 'true';
runScript([join(root, 'src', 'cli.ts'), 'run', ...args]);
