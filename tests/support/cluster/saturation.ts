import { execInPod, type ContainerRef } from "../kubernetes/kubectl";

// Clients outside the pod get only a quarter of oned's 400 connections, so this runs in the pod.
const script = String.raw`
require "socket"
def call(method, *values)
  params = [File.read("/var/lib/one/.one/one_auth").chomp, *values].map { |value| "<param><value>#{value}</value></param>" }
  body = "<?xml version=\"1.0\"?><methodCall><methodName>one.#{method}</methodName><params>#{params.join}</params></methodCall>"
  TCPSocket.new("127.0.0.1", 2633) << "POST /RPC2 HTTP/1.0\r\nContent-Type: text/xml\r\nContent-Length: #{body.size}\r\n\r\n#{body}"
end
writes = Array.new(500) { |number| call("template.allocate", "NAME=blocked-#{number}") }
puts call("zone.raftstatus").wait_readable(1) ? "responsive" : "saturated"`;

/**
 * Sends a leader more writes than it has connections, as soon as a shell condition holds in its pod. Returns whether its status call
 * then times out.
 */
export async function saturateLeader(leader: ContainerRef, condition = "true"): Promise<boolean> {
  const output = await execInPod(
    leader,
    `until ${condition}; do sleep 0.1; done; ruby -e '${script}'`,
  );
  return output === "saturated";
}
