import { expect } from "chai";
import {
  simplifyStatus,
  simplifyError,
} from "../../../../../../cli/commands/up/progress/diagnostics";

const urn =
  "urn:pulumi:dev::sample::opennebula-kubernetes:index:OpenNebula$kubernetes:batch/v1:Job::one-start";
const failed = `resource "${urn}" was successfully created, but the Kubernetes API server reported that it failed to fully initialize or become live: `;

describe("simplifyStatus", () => {
  for (const [severity, message, expected] of [
    ["debug", "SuccessfulCreate: Created pod: one-start-x\n", ""],
    ["info", 'Waiting for Job "one/one-start" to succeed (Active: 1 | Succeeded: 0)\n', ""],
    ["info", "Found in the cluster\n{.metadata.uid}\n", ""],
    [
      "info",
      "the preflight check's result\n{$[?@.phase]} selected nothing\n",
      "the preflight check's result",
    ],
    [
      "warning",
      "[Pod one/one-start-x]: [Error] start: the disk is full\n",
      "start: the disk is full",
    ],
  ] as const) {
    it(`returns "${expected}" for ${message.trim()}`, () => {
      expect(simplifyStatus(severity, message)).to.equal(expected);
    });
  }
});

describe("simplifyError", () => {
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
      "a missing image",
      'before hook "one-needs-its-test-pod" failed: image.reference: "reg/one:x" can\'t run in this cluster: rpc error: code = NotFound desc = ' +
        'failed to pull and unpack image "reg/one:x": failed to resolve reference "reg/one:x": reg/one:x: not found. Nothing that runs was stopped.',
      'image.reference: "reg/one:x" can\'t run in this cluster: reg/one:x: not found. Nothing that runs was stopped.',
    ],
    [
      "an admission webhook's rejection",
      `resource "${urn}" was not successfully created by the Kubernetes API server: admission webhook "team.example.net" denied the request: no owner`,
      'admission webhook "team.example.net" denied the request: no owner',
    ],
    [
      "a timeout without further details",
      `2 errors occurred:\n\t* the Kubernetes API server reported that "one/one" failed to fully initialize or become live: 'one' timed out waiting to be Ready\n` +
        "\t* [Pod one/one-0]: containers with unready status: [oned]\n",
      "'one' timed out waiting to be Ready",
    ],
    ["an error of the program", "hostname is wrong:\n  * one\n", "hostname is wrong:\n  * one"],
  ] as const) {
    it(`extracts the reason from ${title}`, () => {
      expect(simplifyError(text)).to.equal(reason);
    });
  }

  it("replaces the suggestion to delete unreachable resources from the state", () => {
    const output =
      "failed to read resource state due to unreachable cluster. If the cluster was deleted, you can remove this resource " +
      'from Pulumi state by rerunning the operation with the PULUMI_K8S_DELETE_UNREACHABLE environment variable set to "true"';
    expect(simplifyError(output)).to.match(
      /^the cluster is unreachable\. .* The state is unchanged\.$/,
    );
  });
});
