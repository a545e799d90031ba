import { expect } from "chai";
import { runRuby } from "../../../../support/scripts/ruby";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/**
 * Calls `ensure_bucket` against a stub S3 client. ANSWERS has the responses by operation: an error name, or null for
 * success.
 */
const program = `
enabled = { object_lock_configuration: { object_lock_enabled: 'Enabled' } }
client = Aws::S3::Client.new(stub_responses: true, region: 'us-east-1')
JSON.parse(ENV.fetch('ANSWERS')).each { |operation, answers| client.stub_responses(operation.to_sym, *answers.map { |one| one || enabled }) }
class Object; def sleep(_seconds) = nil; end
Copies::ObjectLock.new(Struct.new(:client, :name).new(client, 'copies'), 30).ensure_bucket
puts client.api_requests.map { |request| request[:operation_name] }`;

const [noLock, noBucket] = ["ObjectLockConfigurationNotFoundError", "NoSuchBucket"];
const getLock = "get_object_lock_configuration";

describe("The Object Lock bucket for immutable copies", () => {
  const scripts = ScriptSandbox.forSuite("ruby", "gem:aws-sdk-s3");

  for (const [title, answers, expectedRequests] of [
    [
      "may briefly have no lock configuration while another Job creates it",
      { [getLock]: [noLock, null] },
      [getLock, "head_bucket", getLock],
    ],
    [
      "may be created by another Job first",
      {
        [getLock]: [noBucket, null],
        head_bucket: ["NotFound"],
        create_bucket: ["BucketAlreadyOwnedByYou"],
      },
      [getLock, "head_bucket", "create_bucket", getLock],
    ],
  ] as const) {
    it(title, async () => {
      const variables = { ANSWERS: JSON.stringify(answers) };
      const requests = await runRuby(scripts, ["copies/object_lock"], program, variables);
      expect(requests.split("\n")).to.deep.equal(expectedRequests);
    });
  }
});
