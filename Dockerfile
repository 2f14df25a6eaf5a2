# The command for machines without Node. `npm pack` first: the image holds the package as it is released.
# It has no rights of its own: mount a kubeconfig, and a folder for the report and the journal.
# It has no Docker, Redis, Helm or credential plugin: see docs/reference/install.md.
ARG BASE=node:26-slim
FROM $BASE
ADD redis-k8s-chaos-*.tgz /opt/
RUN ln -s /opt/package/dist/cli.cjs /usr/local/bin/redis-k8s-chaos
USER 1000
WORKDIR /work
ENTRYPOINT ["redis-k8s-chaos"]
