require 'openssl'

# Secrets that follow from oned's own key, so that every replica and every restored front-end has them.
module Key
  # @param purpose [String]
  # @return [String] 32 bytes
  def self.derive(purpose) = OpenSSL::HMAC.digest('SHA256', File.read('/var/lib/one/.one/one_key').chomp, purpose)
end
