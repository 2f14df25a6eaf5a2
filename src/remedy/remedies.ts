// biome-ignore lint/performance/noBarrelFile: a fix names its remedy without knowing the file
export * from './access.ts';
export * from './ask-sentinels.ts';
export * from './network.ts';
export * from './pod.ts';
export * from './probes.ts';
export * from './scripts.ts';
export * from './sentinels.ts';
export * from './settings.ts';
export * from './storage.ts';
export * from './suggestions.ts';
export * from './workload.ts';
