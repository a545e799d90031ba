# Says what to do where others only say what is wrong: by their answer, in which a group is the part to repeat.
module Advice
  # SSH, PAM or sudo on a hypervisor.
  LOGINS = {
    /REMOTE HOST IDENTIFICATION HAS CHANGED.*?(SHA256:\S+?)\.?\s/m =>
      'the SSH host key has changed to %s. If the host was reinstalled, set its `sshHostKey` to the contents of its /etc/ssh/ssh_host_ed25519_key.pub',
    /^(Host key verification failed)/ =>
      "%s: the host didn't present the known SSH host key. Set its `sshHostKey` to the contents of its /etc/ssh/ssh_host_ed25519_key.pub",
    /^(Password change required)/ =>
      "%s: the user's password has expired on the host. Run `chage -d $(date +%%F) -M -1` with the user name",
    /^(Your account has expired)/ => '%s: run `chage -E -1` with the user name on the host',
    /^(This account is currently not available)/ => '%s: the user has no login shell on the host. Run `usermod -s /bin/bash` with the user name',
    /^Please login as the user "(\S+?)" rather than the user "root"/ => 'root login is disabled on the host. Set `enrolment.login.user` to %s',
    /^(?:sudo: a (?:password|terminal) is required|sudo\S*: interactive authentication is required|\S+ is not in the sudoers file|sudo\S*: I'm sorry|sudo: sorry, you must have a tty)()/ =>
      'the `enrolment.login` user has no passwordless sudo on the host%s'
  }.freeze

  # A bucket's server, or what connects to it. Each maker has other words.
  STORES = {
    /InvalidAccessKeyId|access key id you provided does not exist/i => "the object store doesn't recognize the access key. Correct `accessKeyId`",
    /SignatureDoesNotMatch|request signature we calculated does not match/i =>
      'the secret key does not match the access key. Correct `secretAccessKey`',
    /region is wrong; expecting '([\w-]+)'/ => 'the bucket is in region %s. Set `region` accordingly',
    /PermanentRedirect|must be addressed using the specified endpoint|IllegalLocationConstraint|location constraint is incompatible/ =>
      'the bucket is in another region. Set `region` to the region that the provider shows',
    # Answers without a text of the store's own.
    /Access ?Denied/ => 'the object store denied access. Correct the access key, or allow it to list, read, write and delete objects in the bucket',
    /Stat: 400 Bad Request|Errors::BadRequest/ => 'the object store rejected the request. Check `region` and `endpoint`',
    /RequestTimeTooSkewed|difference between the request time and the (?:server|current)/ =>
      "the clocks of this node and the object store differ by more than 15 minutes. Correct the clock that is wrong",
    /SlowDown|reduce your request rate/i => 'the object store is throttling requests. The next run retries. If this persists, contact the operator of the object store',
    /certificate signed by unknown authority|unable to get local issuer certificate|self[- ]signed certificate/ =>
      "the object store's certificate is signed by an unknown CA. Set `caCertificate` to the CA certificate",
    /server gave HTTP response to HTTPS client|SSL_connect.*wrong version number/ =>
      'the object store does not use TLS at this address. Start `endpoint` with http://, or specify the TLS port',
    /Client sent an HTTP request to an HTTPS server/ => 'the object store requires TLS at this address. Start `endpoint` with https://',
    /XMinioStorageFull|minimum free drive threshold|bucket quota exceeded/i =>
      'the object store is full. Add capacity, or increase the bucket quota'
  }.freeze

  # Nil if there is none.
  def self.on(text, sentences = LOGINS)
    pattern, sentence = sentences.find { |each, _| each.match?(text) }
    format(sentence, text[pattern, 1]) if pattern
  end
end
