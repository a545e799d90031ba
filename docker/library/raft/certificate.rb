require 'fileutils'
require 'openssl'

module Raft
  # The TLS identity of this pod. The key is created at the pod's start and never leaves its memory-backed volume. The other replicas
  # pin the certificate's fingerprint (Directory), so there is no CA, and the validity period is not evaluated.
  class Certificate
    FILE = '/run/one/raft/identity.pem'.freeze

    # @param certificate [OpenSSL::X509::Certificate]
    # @return [String] the SHA-256 digest by which the replicas identify the certificate
    def self.compute_fingerprint(certificate)
      OpenSSL::Digest.hexdigest('SHA256', certificate.to_der)
    end

    # @param name [String]
    # @param key [OpenSSL::PKey::PKey]
    # @return [String] the key and a self-signed certificate, in PEM
    def self.sign(name, key)
      certificate = OpenSSL::X509::Certificate.new
      certificate.version = 2
      certificate.serial = 1
      certificate.subject = certificate.issuer = OpenSSL::X509::Name.new([['CN', name]])
      certificate.not_before = Time.now
      # RFC 5280's value for "no expiration".
      certificate.not_after = Time.utc(9999, 12, 31, 23, 59, 59)
      certificate.public_key = key
      key.private_to_pem + certificate.sign(key, 'SHA256').to_pem
    end

    # @return [String]
    attr_reader :fingerprint

    # Reuses the key of an earlier raft container of this pod, so that a restart needs no Kubernetes API.
    # @param name [String] the pod's name
    # @param file [String]
    def initialize(name, file = FILE)
      store(file, Certificate.sign(name, OpenSSL::PKey::EC.generate('prime256v1'))) unless File.exist?(file)
      pem = File.read(file)
      @key = OpenSSL::PKey.read(pem)
      @certificate = OpenSSL::X509::Certificate.new(pem)
      @fingerprint = Certificate.compute_fingerprint(@certificate)
    end

    # Builds the settings for either end of a mutually authenticated TLS 1.3 connection.
    # @yieldparam fingerprint [String] of the certificate whose key the other end must prove to have
    # @yieldreturn [Boolean] whether to trust the certificate
    # @return [OpenSSL::SSL::SSLContext]
    def build_context(&trusts)
      context = OpenSSL::SSL::SSLContext.new
      context.add_certificate(@certificate, @key)
      context.min_version = OpenSSL::SSL::TLS1_3_VERSION
      # A resumed session would skip the verification.
      context.options |= OpenSSL::SSL::OP_NO_TICKET
      context.session_cache_mode = OpenSSL::SSL::SSLContext::SESSION_CACHE_OFF
      # Connections are closed without an alert. HTTP's Content-Length reveals a truncation.
      context.options |= OpenSSL::SSL::OP_IGNORE_UNEXPECTED_EOF
      context.verify_mode = OpenSSL::SSL::VERIFY_PEER | OpenSSL::SSL::VERIFY_FAIL_IF_NO_PEER_CERT
      context.verify_callback = ->(_, store) { trusts.call(Certificate.compute_fingerprint(store.chain.first)) }
      context.tap(&:setup)
    end

    private

    def store(file, pem)
      FileUtils.mkdir_p(File.dirname(file))
      File.write("#{file}.new", pem, perm: 0o600)
      File.rename("#{file}.new", file)
    end
  end
end
