'use strict';
// Every tier of the tests: installs what is missing, then starts run.ts on Node 24.
const { join } = require('node:path');
const {
  ensureNodeModules,
  ensurePackages,
  missingPackages,
  root,
  runOnNode24,
} = require('../node24.cjs');

if (process.getuid && process.getuid() === 0 && missingPackages().length > 0) ensurePackages();
ensureNodeModules();
runOnNode24([join(root, 'scripts', 'test', 'run.ts'), ...process.argv.slice(2)]);
