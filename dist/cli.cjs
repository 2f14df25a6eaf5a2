#!/usr/bin/env node
'use strict';
if (parseInt(process.versions.node, 10) >= 26) {
  var env = process.env;
  var cache = env.XDG_CACHE_HOME || (env.HOME && env.HOME + '/.cache');
  if (cache) require('node:module').enableCompileCache(cache + '/redis-k8s-chaos/compiled');
  require('./index.cjs').runCli();
} else {
  console.error(
    'redis-k8s-chaos needs Node 26 or newer; this is Node ' + process.versions.node + '. ' +
      'Get it from https://nodejs.org, or in a workflow with actions/setup-node and node-version: 26.'
  );
  process.exitCode = 3;
}
