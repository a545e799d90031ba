# What a hypervisor outside the cluster looks like from the front-end: oneadmin, an SSH server, rsync, Ruby. With a repository of
# OpenNebula's packages it has its node package too, for OpenNebula's own probes; the stand-in's need only Ruby.
ARG BASE_IMAGE=debian:12-slim
FROM ${BASE_IMAGE}

# hadolint ignore=DL3008
RUN apt-get update -qq \
    && apt-get install -qq -y --no-install-recommends openssh-server openssh-client rsync ruby \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --system --uid 9869 --user-group --home-dir /var/lib/one --create-home --shell /bin/bash oneadmin \
    && install -d -m 0755 /run/sshd \
    && install -d -m 0700 -o oneadmin -g oneadmin /var/lib/one/.ssh

ARG OPENNEBULA_REPOSITORY=""
ARG OPENNEBULA_KEY=""
ARG OPENNEBULA_VERSION=""
COPY node-kvm emulator guest.asm /tmp/
RUN test -z "$OPENNEBULA_REPOSITORY" || bash /tmp/node-kvm

# OpenNebula's packages give oneadmin a configuration of ssh, which stays.
RUN rm -rf /etc/ssh/ssh_host_* \
    && find /var/lib/one/.ssh -mindepth 1 ! -name config -delete \
    && usermod --password '*' oneadmin
COPY sshd_config /etc/ssh/sshd_config
