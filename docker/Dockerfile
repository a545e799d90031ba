# The OpenNebula front-end: one image, one role per container (see entrypoint).
ARG BASE_IMAGE=debian:12-slim

FROM ${BASE_IMAGE} AS libraries
# Versions aren't pinned, because Debian removes superseded packages.
# hadolint ignore=DL3008
RUN apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends gcc libc6-dev
COPY sqlite/changes.c mysql/failures.c mysql/tls.h caretaker/undo/calls.c library/raft/election_timer.c library/raft/address_cache.c \
    library/configuration/mounts.c library/admission/documents.c library/imports/caller.c /
RUN for each in changes failures election_timer address_cache mounts; do gcc -Wall -Wextra -O2 -shared -fPIC -o "/$each.so" "/$each.c"; done && \
    gcc -Wall -Wextra -O2 -shared -fPIC -o /calls.so /calls.c /caller.c /documents.c

# Extracts the package list, so that editing a role keeps the package layer cached.
FROM ${BASE_IMAGE} AS packages
# Space-separated optional roles, such as "oneform oneks".
ARG OPENNEBULA_ROLES
COPY library/roles /roles/
RUN sed -n 's/^# Package: //p' /roles/* >/packages && \
    for role in $OPENNEBULA_ROLES; do sed -n 's/^# Optional package: //p' "/roles/$role" >>/packages || exit; done

# The component accepts only an image with its own digest of this directory: see components/image/buildContext.ts.
FROM ${BASE_IMAGE} AS version
SHELL ["/bin/bash", "-euo", "pipefail", "-c"]
WORKDIR /context
COPY . .
RUN find . -type f ! -name '.*' ! -name README.md -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum | cut -c -64 >/version

FROM ${BASE_IMAGE} AS installed

SHELL ["/bin/bash", "-euo", "pipefail", "-c"]

# Required: the exact version, such as 7.4.0.
ARG OPENNEBULA_VERSION
# Base URL, without the version and distribution.
ARG OPENNEBULA_REPOSITORY=https://downloads.opennebula.io/repo
ARG OPENNEBULA_KEY=https://downloads.opennebula.io/repo/repo2.key
# "yes" omits non-redistributable files, for a published image.
ARG OPENNEBULA_PUBLIC

# A single layer, so that deleted files take no space.
# A repository login arrives as the build argument FTP_PROXY=package-login:USER:PASSWORD. Pulumi's Docker provider can't pass build
# secrets, and proxy arguments are the only ones that Docker omits from the image history and the cache key. Never declare FTP_PROXY
# with ARG, which would record the login: https://docs.docker.com/reference/dockerfile/#predefined-args
COPY build caretaker/enrolment/package-login /tmp/build/
COPY --from=packages /packages /tmp/build/daemons
RUN bash /tmp/build/install

LABEL org.opencontainers.image.title="OpenNebula front-end" \
      org.opencontainers.image.version="${OPENNEBULA_VERSION}"

# oned          2633  XML-RPC: CLI, FireEdge, OneFlow, OneGate, Terraform
# fireedge      2616  Sunstone, at /fireedge/sunstone
# oneflow       2474  multi-VM services
# onegate       5030  VM metadata service
# monitord      4124  host state (TCP)
# ssh             22  image transfers
EXPOSE 2633 2616 2474 5030 4124 22
# grpc          2634  oned's gRPC API
# monitord      4124  host metrics (UDP)
EXPOSE 2634 4124/udp
# tls                 2633, 2634, 2616, 2474 and 5030 with TLS
EXPOSE 12633 12634 12616 12474 15030

# The verification stages are discarded: they contain a database and credentials. This one checks runtime dependencies.
FROM installed AS verify-packages
ARG OPENNEBULA_ROLES
COPY verify /verify/
RUN bash /verify/packages

FROM installed AS assembled
# Scripts come last, so that edits rebuild only small layers. Modes are set explicitly: npm packages have no execute bits, and ssh
# rejects the group-writable configuration of a checkout with umask 002.
COPY entrypoint healthy launcher /usr/local/bin/
COPY ssh.conf /etc/ssh/ssh_config.d/opennebula-kubernetes.conf
COPY library caretaker /usr/local/lib/opennebula-kubernetes/
COPY --from=libraries /changes.so /usr/local/lib/opennebula-kubernetes/sqlite/
COPY --from=libraries /failures.so /usr/local/lib/opennebula-kubernetes/mysql/
COPY --from=libraries /mounts.so /usr/local/lib/opennebula-kubernetes/configuration/
COPY --from=libraries /calls.so /usr/local/lib/opennebula-kubernetes/undo/
COPY --from=libraries /election_timer.so /address_cache.so /usr/local/lib/opennebula-kubernetes/raft/
# Space-separated names of changes, other than guards, that may have no effect on this OpenNebula release.
ARG OPENNEBULA_WAIVED_PATCHES
RUN chmod -R a+rX,go-w /usr/local/lib/opennebula-kubernetes /etc/ssh/ssh_config.d && \
    chmod 0755 /usr/local/bin/entrypoint /usr/local/bin/healthy /usr/local/bin/launcher && \
    for program in oned onedb onemonitord onezone; do ln -s launcher "/usr/local/bin/$program"; done && \
    ruby /usr/local/lib/opennebula-kubernetes/changes/apply.rb /usr/share/opennebula-kubernetes/remotes /usr/share/opennebula-kubernetes/changed \
    >/usr/share/opennebula-kubernetes/mismatches && \
    # FireEdge's container would read this sample, and blame its server for a wrong password. The role prepare writes the real file.
    rm -f /etc/one/auth/ldap_auth.conf && \
    # The hosts' driver directory from OpenNebula 7.6 on. A pod can't create this link in its read-only root.
    rm -rf /var/lib/one-remotes && ln -s one/remotes /var/lib/one-remotes

# Starts the front-end once, as a pod does.
FROM assembled AS verify-startup
ARG OPENNEBULA_WAIVED_PATCHES
COPY --from=verify-packages /verify /verify/
RUN bash /verify/startup

FROM assembled
# Makes the image depend on the verification, and records its warnings.
COPY --from=verify-startup /verify/report /usr/share/opennebula-kubernetes/verification
COPY --from=version /version /usr/share/opennebula-kubernetes/

# Supports non-ASCII names in `kubectl exec` commands.
ENV LANG=C.UTF-8
USER 9869:9869
ENTRYPOINT ["/usr/bin/tini", "--", "/usr/local/bin/entrypoint"]
