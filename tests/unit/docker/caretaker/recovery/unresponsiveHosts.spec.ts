import { expect } from "chai";
import { fakeOnedPrelude, runRuby } from "../../../../support/scripts/ruby";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/**
 * Ruby for local ports: `mute` drops connections like a firewall because its backlog is full, and `closed` has no
 * listener.
 */
const ports = `
  mute = lambda do |port = 0|
    server = Socket.new(:INET, :STREAM)
    server.setsockopt(:SOCKET, :REUSEADDR, true)
    server.bind(Addrinfo.tcp("127.0.0.1", port))
    server.listen(0)
    [server, *Array.new(3) { Socket.new(:INET, :STREAM).tap { |one| one.connect_nonblock(server.connect_address, exception: false) } }]
  end
  closed = Socket.new(:INET, :STREAM).tap { |one| one.bind(Addrinfo.tcp("127.0.0.1", 0)) }
  port = ->(server) { server.connect_address.ip_port }`;

describe("Unresponsive host detection", () => {
  const scripts = ScriptSandbox.forSuite("gem:nokogiri");

  it("isn't triggered by a firewall, and doesn't probe the SSH server continuously", async () => {
    const code = `${ports}
      held = [mute[], mute[]]
      Recovery::Pulse.send(:remove_const, :QUIET)
      Recovery::Pulse::QUIET = held.map { |sockets| port[sockets.first] }
      ssh = TCPServer.new("127.0.0.1", 0)
      kind = Struct.new(:address, :port)
      host = kind.new("127.0.0.1", port[ssh])
      pulse = Recovery::Pulse.new
      3.times { puts pulse.silent([host]).size }
      logins = 0
      logins += 1 while ssh.accept_nonblock(exception: false) != :wait_readable
      ssh.close
      mute[host.port].each { |socket| held << socket }
      pulse.define_singleton_method(:now) { super() + 3 }
      puts logins, pulse.silent([host]).size
      # A refused connection counts as a response.
      puts pulse.silent([host, kind.new("localhost", port[closed])], ssh: true) == [host]`;
    const printed = await runRuby(scripts, ["recovery/pulse"], code);
    expect(printed.split("\n")).to.deep.equal(["0", "0", "0", "1", "1", "true"]);
  });

  it("asks other hosts which of the unresponsive hosts they can reach", async () => {
    // With the ssh stub, two witnesses run locally and the third doesn't respond.
    const code = `${ports}
      class Command; def self.run(*words, **)
        words[-2] == "away" ? new("", "", Struct.new(:success?).new(false)) : new(*Open3.capture3("bash", "-c", words.last))
      end; end
      host, open, busy = Struct.new(:name, :port), TCPServer.new("127.0.0.1", 0), mute[]
      hosts = [open, closed, busy.first].to_h { |server| [host.new("", port[server]), "127.0.0.1"] }
      away, here = host.new("away", 22), host.new("here", 22)
      p Recovery::Witnesses.new.ask(hosts, [away, here, here]).values, Recovery::Witnesses.new.ask(hosts, [away]).values.uniq`;
    expect(await runRuby(scripts, ["recovery/witnesses"], `require "socket"\n${code}`)).to.equal(
      "[:alive, :alive, :silent]\n[:alone]",
    );
  });

  it("needs only a majority of the witnesses, even if a witness fails meanwhile", async () => {
    const code = `
      class Patient < Recovery::Witnesses
        def look(other, _) = other == :dies ? sleep : []
      end
      host, began = Struct.new(:port).new(22), Process.clock_gettime(Process::CLOCK_MONOTONIC)
      p Patient.new.ask({ host => "192.0.2.1" }, %i[kvm2 kvm3 dies]).values
      puts Process.clock_gettime(Process::CLOCK_MONOTONIC) - began < 3`;
    expect(await runRuby(scripts, ["recovery/witnesses"], code)).to.equal("[:silent]\ntrue");
  });

  it("starts the failover however long the witnesses take to respond", async () => {
    const code = `
      Recovery::Inquiries.send(:remove_const, :FRESH); Recovery::Inquiries::FRESH = 0.2
      oned = PlayedOned.new
      (1..3).each { |id| oned.add_host("kvm#{id}", id: id) }
      pulse, asked = Object.new, 0
      pulse.define_singleton_method(:silent) { |all, **| all.select { |host| host.name == "kvm1" } }
      pulse.define_singleton_method(:heard) { |all, _| asked += 1; sleep 0.6; all.to_h { |host| [host, :silent] } }
      class Patient < Recovery::Watch; def attend(host, *) = puts("recovers #{host.name}"); end
      plan = Recovery::Plan.new("afterSeconds" => 0, "hosts" => [])
      watch = Patient.new(oned, plan, pulse: pulse, powers: { "kvm1" => Recovery::Power.new(nil) })
      12.times { watch.step; sleep 0.1 }
      puts asked`;
    const files = ["recovery/plan", "recovery/watch"];
    const printed = (await runRuby(scripts, files, fakeOnedPrelude + code)).split("\n");
    expect(printed).to.include("recovers kvm1");
    expect(Number(printed.at(-1))).to.be.lessThan(4);
  });
});
