import type { JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { withoutSidecars } from '../no-sidecars.ts';

interface SmallPod {
  readonly metadata: KubeObject['metadata'];
  readonly image: string;
  /** The program of pod.cjs, after which the container is named. */
  readonly program: string;
  /** The ConfigMap that has pod.cjs. */
  readonly bundle: string;
  readonly env: readonly JsonMap[];
  readonly spec: JsonMap;
}

/** A bare pod for a small program of ours, which meets Pod Security `restricted`. */
export function smallPod({ metadata, image, program, bundle, env, spec }: SmallPod): KubeObject {
  return withoutSidecars({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata,
    spec: {
      enableServiceLinks: false,
      terminationGracePeriodSeconds: 2,
      securityContext: {
        runAsNonRoot: true,
        runAsUser: 1000,
        runAsGroup: 1000,
        seccompProfile: { type: 'RuntimeDefault' },
      },
      containers: [
        {
          name: program,
          image,
          command: ['node', '/app/pod.cjs', program],
          env,
          volumeMounts: [{ name: 'app', mountPath: '/app', readOnly: true }],
          securityContext: {
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            capabilities: { drop: ['ALL'] },
          },
          resources: { requests: { cpu: '10m', memory: '48Mi' } },
        },
      ],
      volumes: [{ name: 'app', configMap: { name: bundle } }],
      ...spec,
    },
  });
}
