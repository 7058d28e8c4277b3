# An image for a job's code in Python and R, under Kubernetes, Podman or Docker. Built from the root of the repository:
#   docker build -f deploy/container/runtime.Containerfile -t study .
# Add your study's packages below, because a job's code has no network. The runtime's keys are `python: python3` and `rscript: Rscript`.
ARG BASE_IMAGE=docker.io/library/debian:bookworm-slim

FROM ${BASE_IMAGE}
# Under Kubernetes, the node copies its own program into the pod, and that needs OpenSSL and libstdc++. A data service needs socat.
RUN apt-get update \
    && apt-get install --yes --no-install-recommends libssl3 libstdc++6 socat \
        python3 python3-grpcio python3-protobuf python3-numpy python3-pandas r-base-core r-recommended \
    && rm -rf /var/lib/apt/lists/*
COPY src/python/demofl /usr/lib/python3/dist-packages/demofl
# The root file system is read-only when the code runs.
RUN python3 -m compileall -q /usr/lib/python3/dist-packages/demofl
USER 1654:1654
