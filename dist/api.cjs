'use strict';
const { api } = require('./index.cjs');
exports.ChaosError = api.ChaosError;
exports.InfrastructureError = api.InfrastructureError;
exports.InterruptedError = api.InterruptedError;
exports.UsageError = api.UsageError;
exports.check = api.check;
exports.lint = api.lint;
exports.run = api.run;
