# A Debian 12 KVM host that boots its own kernel in QEMU, so that AppArmor is enforced. tests/long/image/appArmor uses it.
FROM debian:12-slim
ENV DEBIAN_FRONTEND=noninteractive
# hadolint ignore=DL3008,DL3009
RUN echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/unsafe-io \
    && apt-get update -qq \
    && apt-get install -qq -y --no-install-recommends apparmor dbus kmod openssh-server systemd systemd-sysv udev
# Unpacking the kernel package is enough, because this kernel finds an NVMe root disk without an initramfs.
WORKDIR /tmp/kernel
# hadolint ignore=SC2094
RUN apt-cache depends linux-image-cloud-amd64 >depends \
    && apt-get download -qq "$(sed -n 's/.*Depends: //p' depends)" \
    && dpkg-deb -x ./*.deb . \
    && mv boot/vmlinuz-* /boot/vmlinuz \
    && mv lib/modules /usr/lib/ \
    && depmod "$(basename /usr/lib/modules/*)" \
    && rm -rf /tmp/kernel
WORKDIR /
# The product's script installs the packages here, which is much faster than under emulation.
COPY install-packages /tmp/
RUN useradd --system --uid 9869 --user-group --home-dir /var/lib/one --create-home --shell /bin/bash oneadmin \
    && sh /tmp/install-packages
COPY set-up /tmp/
RUN sh /tmp/set-up
COPY boot /usr/local/bin/
VOLUME /scratch
CMD ["bash", "/usr/local/bin/boot"]
