# A front-end from OpenNebula's packages, for `migrate` to take over: under systemd, or under supervisord as in the Helm chart.
FROM debian:12-slim

ARG OPENNEBULA_VERSION
ARG OPENNEBULA_REPOSITORY
ARG OPENNEBULA_KEY

ENV DEBIAN_FRONTEND=noninteractive container=docker
# hadolint ignore=DL3008
RUN apt-get update -qq \
    && apt-get install -qq -y --no-install-recommends ca-certificates curl dbus file gnupg jq libxml2-utils mariadb-server openssh-server \
        procps qemu-utils sudo supervisor systemd systemd-sysv xorriso genisoimage \
    && curl -fsSL -o /tmp/key "$OPENNEBULA_KEY" \
    && gpg --dearmor -o /usr/share/keyrings/opennebula.gpg /tmp/key \
    && echo "deb [signed-by=/usr/share/keyrings/opennebula.gpg] $OPENNEBULA_REPOSITORY/$OPENNEBULA_VERSION/Debian/12 stable opennebula" \
       >/etc/apt/sources.list.d/opennebula.list \
    && useradd --system --uid 9869 --user-group --home-dir /var/lib/one --create-home --shell /bin/bash --password '*' oneadmin \
    && apt-get update -qq \
    && apt-get install -qq -y --no-install-recommends opennebula opennebula-gate \
    && rm -rf /var/lib/apt/lists/*
# The prerequisites of `migrate`, on which packages that were built from source may not depend.
# hadolint ignore=DL3008
RUN apt-get update -qq && apt-get install -qq -y --no-install-recommends rsync sqlite3 && rm -rf /var/lib/apt/lists/*
COPY set-up boot chart /srv/
RUN bash /srv/set-up
STOPSIGNAL SIGRTMIN+3
ENTRYPOINT ["bash", "/srv/boot"]
