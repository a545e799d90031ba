# The baseline for the image benchmark: a plain installation of the same packages on the same base image.
ARG BASE_IMAGE=debian:12-slim
FROM ${BASE_IMAGE}

ARG OPENNEBULA_VERSION
ARG OPENNEBULA_REPOSITORY
ARG OPENNEBULA_KEY
# Space-separated package names.
ARG PACKAGES

ENV DEBIAN_FRONTEND=noninteractive
# hadolint ignore=DL3008,SC1091,SC2086
RUN apt-get update \
    && apt-get install -y --no-install-recommends ca-certificates curl gnupg \
    && curl -fsSL -o /tmp/key "$OPENNEBULA_KEY" \
    && gpg --dearmor -o /usr/share/keyrings/opennebula.gpg /tmp/key \
    && . /etc/os-release \
    && case "$ID" in debian) folder=Debian ;; *) folder=Ubuntu ;; esac \
    && echo "deb [signed-by=/usr/share/keyrings/opennebula.gpg] $OPENNEBULA_REPOSITORY/$OPENNEBULA_VERSION/$folder/$VERSION_ID stable opennebula" \
       > /etc/apt/sources.list.d/opennebula.list \
    && apt-get update \
    && apt-get install -y --no-install-recommends $PACKAGES supervisor systemd sqlite3 mariadb-client \
    && apt-get clean \
    && rm -rf /var/lib/apt/lists/*
