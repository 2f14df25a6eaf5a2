#!/usr/bin/env node
'use strict';
function refuse() {
  console.error(
    'redis-k8s-chaos needs Node 22.19 or newer; this is Node ' + process.versions.node + '. ' +
      'Get it from https://nodejs.org, or in a workflow with actions/setup-node and node-version: 24.'
  );
  process.exitCode = 3;
}
var version = process.versions.node.split('.');
if (+version[0] > 22 || (+version[0] === 22 && +version[1] >= 19)) {
  require('./index.cjs').runJudge();
} else {
  refuse();
}
