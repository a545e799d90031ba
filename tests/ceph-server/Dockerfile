# A Ceph cluster in one container: one monitor, one manager and one OSD, with cephx authentication.
FROM debian:12-slim

# hadolint ignore=DL3008
RUN apt-get update -qq \
    && DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends ceph-mon ceph-mgr ceph-osd \
    && rm -rf /var/lib/apt/lists/*
COPY start /usr/local/bin/start
ENTRYPOINT ["bash", "/usr/local/bin/start"]
