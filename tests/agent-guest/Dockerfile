# A Linux guest with QEMU's guest agent, as /guest/kernel and /guest/initrd, for tests/long/cluster/storage.
FROM debian:12-slim
SHELL ["/bin/bash", "-o", "pipefail", "-c"]
WORKDIR /guest
COPY init /initrd/
# hadolint ignore=DL3008
RUN apt-get update -qq \
    && apt-get install -qq -y --no-install-recommends busybox-static qemu-guest-agent \
    && apt-get download -qq "$(apt-cache depends linux-image-cloud-amd64 | sed -n 's/.*Depends: //p')" \
    && dpkg-deb -x ./*.deb /kernel \
    && mv /kernel/boot/vmlinuz-* kernel \
    && find /kernel -name 'virtio*.ko' -exec cp -t /initrd {} + \
    && ldd /usr/sbin/qemu-ga | grep -o '/[^ ]*' | xargs cp -L --parents -t /initrd /bin/busybox /usr/sbin/qemu-ga \
    && env -C /initrd sh -c 'find . | busybox cpio -o -H newc' >initrd \
    && rm -rf ./*.deb /initrd /kernel /var/lib/apt/lists/*
