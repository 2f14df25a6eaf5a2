#!/usr/bin/env node
'use strict';
if (parseInt(process.versions.node, 10) >= 26) {
  require('./index.cjs').runCli();
} else {
  console.error(
    'redis-k8s-chaos needs Node 26 or newer; this is Node ' + process.versions.node + '. ' +
      'Get it from https://nodejs.org, or in a workflow with actions/setup-node and node-version: 26.'
  );
  process.exitCode = 3;
}
