'use strict';
// Every tier of the tests: installs what is missing, then starts run.ts.
const { join } = require('node:path');
const {
  ensureNodeModules,
  ensurePackages,
  missingPackages,
  root,
  runScript,
} = require('../prepare.cjs');

ensureNodeModules();
if (process.getuid?.() === 0 && missingPackages().length > 0) ensurePackages();
runScript([join(root, 'scripts', 'test', 'run.ts'), ...process.argv.slice(2)]);
