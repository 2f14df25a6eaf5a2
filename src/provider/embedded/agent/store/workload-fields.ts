import { podSpec } from '../kubelet/pod-fields.ts';
import {
  boolean,
  type FieldRule,
  ignore,
  integer,
  kind,
  list,
  map,
  object,
  refuse,
  selector,
  string,
  strings,
  use,
} from './field-rules.ts';

const template = object(
  {
    metadata: object({
      labels: map,
      annotations: map,
      name: string,
      namespace: string,
      creationTimestamp: use,
      finalizers: refuse('finalizers in a template'),
    }),
    spec: podSpec,
  },
  'spec',
);

export const claimSpec = object({
  accessModes: strings,
  resources: ignore,
  storageClassName: ignore,
  volumeMode: refuse('block volumes', 'Filesystem'),
  volumeName: ignore,
  volumeAttributesClassName: ignore,
  selector: ignore,
  dataSource: refuse('a claim filled from a data source'),
  dataSourceRef: refuse('a claim filled from a data source'),
});

const jobSpec = object(
  {
    template,
    completions: integer,
    parallelism: integer,
    backoffLimit: integer,
    ttlSecondsAfterFinished: ignore,
    selector,
    manualSelector: use,
    completionMode: string,
    backoffLimitPerIndex: integer,
    maxFailedIndexes: integer,
    activeDeadlineSeconds: ignore,
    suspend: refuse('a suspended Job', false),
    podFailurePolicy: refuse("a Job's podFailurePolicy"),
    podReplacementPolicy: ignore,
  },
  'template',
);

/** Pods, and the kinds whose controllers create them. */
export const workloadKinds: Readonly<Record<string, FieldRule>> = {
  Pod: kind({ spec: podSpec }, 'spec'),
  StatefulSet: kind(
    {
      spec: object(
        {
          replicas: integer,
          serviceName: string,
          selector,
          template,
          volumeClaimTemplates: list(
            object(
              { apiVersion: string, kind: string, metadata: use, spec: claimSpec, status: use },
              'metadata',
              'spec',
            ),
          ),
          podManagementPolicy: string,
          updateStrategy: object({
            type: string,
            rollingUpdate: object({ partition: integer, maxUnavailable: use }),
          }),
          minReadySeconds: integer,
          ordinals: object({ start: integer }),
          persistentVolumeClaimRetentionPolicy: object({
            whenDeleted: ignore, // all of them go with the run
            whenScaled: string,
          }),
          revisionHistoryLimit: ignore,
        },
        'selector',
        'template',
      ),
    },
    'spec',
  ),
  Deployment: kind(
    {
      spec: object(
        {
          replicas: integer,
          selector,
          template,
          strategy: object({
            type: string,
            rollingUpdate: object({ maxSurge: use, maxUnavailable: use }),
          }),
          minReadySeconds: integer,
          paused: refuse('a paused Deployment', false),
          progressDeadlineSeconds: ignore,
          revisionHistoryLimit: ignore,
        },
        'selector',
        'template',
      ),
    },
    'spec',
  ),
  ReplicaSet: kind(
    {
      spec: object(
        { replicas: integer, selector, template, minReadySeconds: integer },
        'selector',
        'template',
      ),
    },
    'spec',
  ),
  Job: kind({ spec: jobSpec }, 'spec'),
  CronJob: kind(
    {
      spec: object(
        {
          schedule: string,
          timeZone: refuse('a time zone of a CronJob', 'Etc/UTC', 'UTC'),
          concurrencyPolicy: string,
          suspend: boolean,
          jobTemplate: object({ metadata: use, spec: jobSpec }, 'spec'),
          startingDeadlineSeconds: ignore,
          successfulJobsHistoryLimit: ignore,
          failedJobsHistoryLimit: ignore,
        },
        'schedule',
        'jobTemplate',
      ),
    },
    'spec',
  ),
};
