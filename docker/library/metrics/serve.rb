#!/usr/bin/ruby
# Serves the metrics at /metrics: serve PORT PORT_OF_ONED
require 'webrick'
require_relative 'exporter'

port, oned_port = ARGV.map { |argument| Integer(argument) }
exporter = Metrics::Exporter.new(Oned.new(port: oned_port), front_end: ENV.fetch('OPENNEBULA_FRONT_END'))
exporter.refused.listen(port)
server = WEBrick::HTTPServer.new(Port: port, BindAddress: nil, AccessLog: [], Logger: WEBrick::Log.new($stderr, WEBrick::Log::WARN))
server.mount_proc('/metrics') do |request, response|
  raise WEBrick::HTTPStatus::NotFound unless request.path == '/metrics'

  response.content_type = 'text/plain; version=0.0.4; charset=utf-8'
  response.body = exporter.scrape
end
%w[INT TERM].each { |signal| trap(signal) { server.shutdown } }
server.start
