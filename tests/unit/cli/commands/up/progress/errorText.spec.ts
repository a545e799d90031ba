import { expect } from "chai";
import { readableNote, readableReason } from "../../../../../../cli/commands/up/progress/errorText";

const urn =
  "urn:pulumi:dev::sample::opennebula-kubernetes:index:OpenNebula$kubernetes:batch/v1:Job::one-start";
const failed = `resource "${urn}" was successfully created, but the Kubernetes API server reported that it failed to fully initialize or become live: `;

describe("what the provider says while it waits", () => {
  for (const [severity, message, note] of [
    ["debug", "SuccessfulCreate: Created pod: one-start-x\n", ""],
    ["info", 'Waiting for Job "one/one-start" to succeed (Active: 1 | Succeeded: 0)\n', ""],
    ["info", "Found {.metadata.uid}\n", ""],
    [
      "warning",
      "[Pod one/one-start-x]: [Error] start: the disk is full\n",
      "start: the disk is full",
    ],
  ] as const) {
    it(`is "${note}" of ${message.trim()}`, () => {
      expect(readableNote(severity, message)).to.equal(note);
    });
  }
});

describe("the reason of a failure", () => {
  for (const [title, text, reason] of [
    [
      "a Job that has failed",
      `4 errors occurred:\n\t* ${failed}Resource 'one-start-1f8da1e8' was created but failed to initialize\n` +
        "\t* [Pod one/one-start-x]: containers with unready status: [start]\n" +
        "\t* [Pod one/one-start-x]: [Error] start: one-0 doesn't start: the disk is full\n\n" +
        "\t* [BackoffLimitExceeded] Job has reached the specified backoff limit\n\n",
      "start: one-0 doesn't start: the disk is full",
    ],
    [
      "an image that isn't there",
      'before hook "one-needs-its-test-pod" failed: image.reference: "reg/one:x" can\'t run in this cluster: rpc error: code = NotFound desc = ' +
        'failed to pull and unpack image "reg/one:x": failed to resolve reference "reg/one:x": reg/one:x: not found. Nothing that runs was stopped.',
      'image.reference: "reg/one:x" can\'t run in this cluster: reg/one:x: not found. Nothing that runs was stopped.',
    ],
    [
      "a webhook that refuses",
      `resource "${urn}" was not successfully created by the Kubernetes API server: admission webhook "team.example.net" denied the request: no owner`,
      'admission webhook "team.example.net" denied the request: no owner',
    ],
    [
      "nothing but the end of the time",
      `2 errors occurred:\n\t* the Kubernetes API server reported that "one/one" failed to fully initialize or become live: 'one' timed out waiting to be Ready\n` +
        "\t* [Pod one/one-0]: containers with unready status: [oned]\n",
      "'one' timed out waiting to be Ready",
    ],
    ["words of a program", "hostname is wrong:\n  * one\n", "hostname is wrong:\n  * one"],
  ] as const) {
    it(`is short for ${title}`, () => {
      expect(readableReason(text)).to.equal(reason);
    });
  }

  it("never advises to forget a cloud whose cluster can't be reached", () => {
    const said =
      "failed to read resource state due to unreachable cluster. If the cluster was deleted, you can remove this resource " +
      'from Pulumi state by rerunning the operation with the PULUMI_K8S_DELETE_UNREACHABLE environment variable set to "true"';
    expect(readableReason(said)).to.match(
      /^the cluster can't be reached; log in, .* stays as it is\.$/,
    );
  });
});
