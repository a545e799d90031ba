import { expect } from "chai";
import { Library } from "../../support/library";
import { needGem, rubyOutput } from "../../support/ruby";

/** Asks for a bucket whose store gives these answers, one after the other: errors by their names, or nothing. */
const program = `
enabled = { object_lock_configuration: { object_lock_enabled: 'Enabled' } }
client = Aws::S3::Client.new(stub_responses: true, region: 'us-east-1')
JSON.parse(ENV.fetch('ANSWERS')).each { |operation, answers| client.stub_responses(operation.to_sym, *answers.map { |one| one || enabled }) }
class Object; def sleep(_seconds) = nil; end
Copies::ObjectLock.new(Struct.new(:client, :name).new(client, 'copies'), 30).ensure_bucket
puts client.api_requests.map { |request| request[:operation_name] }`;

const [noLock, noBucket] = ["ObjectLockConfigurationNotFoundError", "NoSuchBucket"];
const asked = "get_object_lock_configuration";

describe("A bucket for copies that can't be deleted", () => {
  const scripts = Library.forChapter("ruby");
  needGem(scripts, "aws-sdk-s3");

  for (const [title, answers, said] of [
    [
      "may lack its lock while another Job makes it",
      { [asked]: [noLock, null] },
      [asked, "head_bucket", asked],
    ],
    [
      "may come from another Job first",
      {
        [asked]: [noBucket, null],
        head_bucket: ["NotFound"],
        create_bucket: ["BucketAlreadyOwnedByYou"],
      },
      [asked, "head_bucket", "create_bucket", asked],
    ],
  ] as const) {
    it(title, async () => {
      const variables = { ANSWERS: JSON.stringify(answers) };
      const requests = await rubyOutput(scripts, ["copies/object_lock"], program, variables);
      expect(requests.split("\n")).to.deep.equal(said);
    });
  }
});
