# Prints a renewed certificate: renewal.rb CERTIFICATE CA_CERTIFICATE CA_KEY
require 'openssl'

# Renews the generated certificate. The copy has the same key, names and validity period, and each replica makes its own.
module Edge
  # Allows for clients whose clock is behind.
  SKEW_SECONDS = 3600

  # @param certificate [OpenSSL::X509::Certificate]
  # @param ca_key [OpenSSL::PKey::PKey]
  # @return [OpenSSL::X509::Certificate]
  def self.renew(certificate, ca_key)
    certificate.dup.tap do |renewed|
      renewed.serial = OpenSSL::BN.rand(127)
      renewed.not_before = Time.now - SKEW_SECONDS
      renewed.not_after = renewed.not_before + (certificate.not_after - certificate.not_before)
      renewed.sign(ca_key, 'SHA256')
    end
  end
end

certificate, ca = ARGV.first(2).map { |file| OpenSSL::X509::Certificate.new(File.read(file)) }
# The kubelet updates the two Secrets separately.
abort "#{ARGV[1]} hasn't issued #{ARGV[0]}" unless certificate.verify(ca.public_key)
print Edge.renew(certificate, OpenSSL::PKey.read(File.read(ARGV[2]))).to_pem
