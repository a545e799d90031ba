require 'digest'

module OpenNebula
  # Stands in for the class that makes serveradmin's tokens. rpc.rb verifies them.
  class ServerCipherAuth
    def initialize(server, password)
      @server = server
      @password = password
    end

    def login_token(expiry, user) = "#{@server}:#{user}:#{expiry}-#{Digest::SHA256.hexdigest([@server, @password, user, expiry].join(':'))}"
  end
end
