require 'nokogiri'
require_relative '../database/addresses'

# Prints the statement that removes the old servers from a migrated zone: zone.rb TABLE_PREFIX sqlite|mysql ZONE_ID. Reads all zones in hexadecimal.
prefix, dialect, id = ARGV
zones = $stdin.readlines.map { |line| Nokogiri::XML([line.chomp].pack('H*').force_encoding('UTF-8')).root }
zone = zones.find { |each| each.at_xpath('ID').text == id } or abort("the database has no zone #{id}")
zone.xpath('SERVER_POOL/*').remove
# Sunstone calls this endpoint. In a federation, the other zones do too, so it can't be the loopback.
endpoints = zones.one? ? { 'ENDPOINT' => 'http://localhost:2633/RPC2', 'ENDPOINT_GRPC' => 'localhost:2634' } : {}
endpoints.each { |name, value| zone.at_xpath("TEMPLATE/#{name}")&.content = value }
digits = zone.to_xml(encoding: 'UTF-8', save_with: Database::Addresses::FORMAT).unpack1('H*')
puts "UPDATE #{prefix}zone_pool SET body = #{format(Database::Addresses::TEXTS.fetch(dialect).first, digits)} WHERE oid = #{Integer(id)};"
