# Samba as the LDAP server of the Active Directory domain corp.example.net, for tests/long/engine/integrations.
FROM debian:12-slim
ENV DEBIAN_FRONTEND=noninteractive
# An unprivileged container can't write Samba's extended attributes or map its IDs, so a database holds the former and sysvol gets no ACLs.
# hadolint ignore=DL3008
RUN apt-get update -qq \
    && apt-get install -qq -y --no-install-recommends samba samba-ad-provision samba-dsdb-modules samba-vfs-modules winbind \
    && rm -rf /var/lib/apt/lists/* /etc/samba/smb.conf \
    && samba-tool domain provision --realm CORP.EXAMPLE.NET --domain CORP --host-name dc --dns-backend NONE \
       --option 'vfs objects = acl_xattr xattr_tdb' --option 'server services = ldap' \
       --option 'tls keyfile = /etc/samba/tls.key' --option 'tls certfile = /etc/samba/tls.crt' --option 'tls cafile ='
CMD ["sleep", "infinity"]
