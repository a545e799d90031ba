require 'openssl'

module Monitoring
  # Seals monitoring messages with AES-256-GCM. Hosts get this file too, so it needs only Ruby 2.5 and its standard library.
  module Envelope
    # An older front-end logs a message that it can't parse, up to the first NUL.
    MAGIC = "SEALED1\0".b.freeze
    # The magic, the host ID, the host's time in microseconds and a random nonce. The whole header is authenticated.
    HEADER = 'a8NQ>a12'.freeze
    HEADER_BYTES = 32
    NONCE_BYTES = 12
    TAG_BYTES = 16

    Header = Struct.new(:host_id, :time, :nonce)

    class << self
      def seal(key, host_id, text, time: Time.now)
        nonce = OpenSSL::Random.random_bytes(NONCE_BYTES)
        header = [MAGIC, host_id, (time.to_r * 1_000_000).to_i, nonce].pack(HEADER)
        cipher = create_cipher(:encrypt, key, nonce, header)
        header + cipher.update(text) + cipher.final + cipher.auth_tag
      end

      def sealed?(bytes)
        bytes.start_with?(MAGIC)
      end

      # Returns the header, which isn't authenticated yet, or nil if the message is too short.
      def read_header(bytes)
        return if bytes.bytesize <= HEADER_BYTES + TAG_BYTES

        _, host_id, microseconds, nonce = bytes.unpack(HEADER)
        Header.new(host_id, Rational(microseconds, 1_000_000), nonce)
      end

      # Returns the text of a sealed message, or nil if it was altered or sealed with another key.
      def unseal(key, header, bytes)
        cipher = create_cipher(:decrypt, key, header.nonce, bytes.byteslice(0, HEADER_BYTES))
        cipher.auth_tag = bytes.byteslice(-TAG_BYTES, TAG_BYTES)
        cipher.update(bytes.byteslice(HEADER_BYTES...-TAG_BYTES)) + cipher.final
      rescue OpenSSL::Cipher::CipherError
        nil
      end

      private

      def create_cipher(direction, key, nonce, header)
        cipher = OpenSSL::Cipher.new('aes-256-gcm').public_send(direction)
        cipher.key = key
        cipher.iv = nonce
        cipher.auth_data = header
        cipher
      end
    end
  end
end
