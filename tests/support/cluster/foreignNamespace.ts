import { getTestImage } from "../image/testImage";
import { findKubeObject, kubectl, useNamespace, startPod } from "../kubernetes/kubectl";
import type { Manifest } from "../pulumi/renderedManifests";

/** Another team's namespace. Its pod runs as root, so the "restricted" Pod Security level would reject it. */
export class ForeignNamespace {
  readonly labels = { team: "other" };
  readonly name = useNamespace("team", this.labels);

  constructor() {
    before(() => this.startPod());
  }

  private async startPod(): Promise<void> {
    const { reference: image } = await getTestImage();
    const securityContext = { runAsUser: 0 };
    const containers = [{ name: "sleep", image, command: ["sleep", "3600"], securityContext }];
    await startPod(this.name, "foreign", { containers, terminationGracePeriodSeconds: 0 });
  }

  async restartPod(): Promise<void> {
    await kubectl(["delete", "pod", "-n", this.name, "foreign"], { seconds: 60 });
    await this.startPod();
  }

  /** Reads the Namespace, or returns undefined if it doesn't exist. */
  findNamespace(): Promise<Manifest | undefined> {
    return findKubeObject<Manifest>(["namespace", this.name]);
  }
}
