require_relative 'key'
require_relative 'problem'

# Protects the secrets in a restic datastore's template. Every user may read that template, and oned's own encryption doesn't keep a value
# from users.
module Seal
  ATTRIBUTES = %w[RESTIC_PASSWORD RESTIC_S3_SECRET_ACCESS_KEY].freeze
  PREFIX = 'sealed:'.freeze

  class << self
    # @param attributes [Hash{String => Object}] of a datastore
    # @return [Hash{String => Object}] the same, with its secrets sealed
    def close_all(attributes) = attributes.to_h { |name, value| [name, exposed?(name, value) ? close(value) : value] }

    # Seals the secrets that an administrator has stored, or that a former key has sealed.
    # @param cloud [Cloud]
    # @param id [Integer] a datastore
    def protect(cloud, id)
      stored = cloud.show('datastore', id, true).xpath('TEMPLATE/*').to_h { |element| [element.name, element.text] }.slice(*ATTRIBUTES)
      outdated = stored.reject { |_, text| text.empty? || (text.start_with?(PREFIX) && decrypt(text, Key.current)) }
      cloud.update('datastore', id, outdated.transform_values { |text| close(Seal.open(text)) }) if outdated.any?
    end

    # @param text [String] an attribute's value
    # @return [String] the secret if the value is sealed, and otherwise the value
    def open(text)
      return text unless text.start_with?(PREFIX)

      Key.list.lazy.filter_map { |key| decrypt(text, key) }.first or
        raise Problem, "a secret of the backup datastore was sealed by another cloud. Set #{ATTRIBUTES.join(' or ')} again with `onedatastore update`"
    end

    private

    def exposed?(name, value) = ATTRIBUTES.include?(name) && !value.empty? && !value.start_with?(PREFIX)

    def close(text)
      nonce = OpenSSL::Random.random_bytes(12)
      cipher = create_cipher(:encrypt, Key.current, nonce)
      data = cipher.update(text) + cipher.final
      PREFIX + (nonce + cipher.auth_tag + data).unpack1('H*')
    end

    def decrypt(text, key)
      nonce, tag, data = [text.delete_prefix(PREFIX)].pack('H*').unpack('a12a16a*')
      cipher = create_cipher(:decrypt, key, nonce)
      cipher.auth_tag = tag
      (cipher.update(data) + cipher.final).force_encoding('UTF-8')
    rescue OpenSSL::Cipher::CipherError, ArgumentError
      nil
    end

    def create_cipher(direction, key, nonce)
      OpenSSL::Cipher.new('aes-256-gcm').public_send(direction).tap do |cipher|
        cipher.key = key.derive('datastore secrets')
        cipher.iv = nonce
      end
    end
  end
end
