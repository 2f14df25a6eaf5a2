'use strict';
// Runs one of the project's TypeScript scripts once the npm packages are installed.
const { join } = require('node:path');
const { ensureNodeModules, root, runScript } = require('./prepare.cjs');

const [script, ...args] = process.argv.slice(2);
ensureNodeModules();
runScript([join(root, script), ...args]);
