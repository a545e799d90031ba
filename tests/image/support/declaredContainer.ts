// Runs one container of a mocked deployment in Docker, with its variables and the files of its ConfigMaps and Secrets.
import { getObject, getObjects, getString, type JsonObject } from "../../../cli/lib/util/json";
import { tryDocker } from "../../support/image/docker";
import type { RecordedResource } from "../../support/mocks";
import { type CommandResult, runForOutput } from "../../support/util/runCommand";
import { createTempDir, TempDir } from "../../support/util/tempDir";

interface ContainerRun {
  readonly image: string;
  /** Resource name of the pod or its controller. */
  readonly workload: string;
  readonly container: string;
  readonly script: string;
  /** Further options of `docker run`. */
  readonly flags?: readonly string[];
}

/** Runs a script in the container, without a network. Volumes that the deployment doesn't fill are empty. */
export async function runDeclaredContainer(
  resources: readonly RecordedResource[],
  { image, workload, container: containerName, script, flags = [] }: ContainerRun,
): Promise<CommandResult> {
  const owner = resources.find(
    ({ name, type }) => name === workload && /:(Pod|StatefulSet)$/.test(type),
  );
  const spec = getObject(owner?.revealedInputs, "spec");
  const pod = "template" in spec ? getObject(spec, "template", "spec") : spec;
  const container = [...getObjects(pod, "initContainers"), ...getObjects(pod, "containers")].find(
    ({ name }) => name === containerName,
  );
  const root = new TempDir(createTempDir());
  const mounts = getObjects(container, "volumeMounts").flatMap((mount, index) => {
    const volume = getObjects(pod, "volumes").find(({ name }) => name === mount["name"]) ?? {};
    const files = [volume, ...getObjects(volume, "projected", "sources")].flatMap((source) =>
      listFiles(resources, source),
    );
    for (const [path, content] of files) root.write(`${index}/${path}`, content);
    const target = getString(mount, "mountPath") ?? "";
    return files.length > 0
      ? ["-v", `${root.path}/${index}:${target}:ro`]
      : ["--tmpfs", `${target}:exec,uid=9869,gid=9869,mode=0770`];
  });
  await runForOutput("chmod", ["-R", "a+rX", root.path]);
  // The only variable without a value is the pod's name.
  const env = getObjects(container, "env").flatMap((variable) => [
    "-e",
    `${getString(variable, "name")}=${"valueFrom" in variable ? "one-0" : (getString(variable, "value") ?? "")}`,
  ]);
  const restrictions = [
    "--read-only",
    "--cap-drop",
    "ALL",
    "--network",
    "none",
    "--hostname",
    "localhost",
  ];
  return tryDocker([
    "run",
    "--rm",
    ...restrictions,
    ...mounts,
    ...env,
    ...flags,
    "--entrypoint",
    "bash",
    image,
    "-ec",
    script,
  ]);
}

function listFiles(
  resources: readonly RecordedResource[],
  source: JsonObject,
): (readonly [string, string])[] {
  const kind = "secret" in source ? "Secret" : "ConfigMap";
  const reference = getObject(source, "secret" in source ? "secret" : "configMap");
  const autoname = getString(reference, "secretName") ?? getString(reference, "name") ?? "";
  const object = resources.find(
    ({ type, name }) => type.endsWith(`:${kind}`) && name === autoname.replace(/-\w+$/, ""),
  );
  const data = getObject(object?.revealedInputs, kind === "Secret" ? "stringData" : "data");
  const items =
    "items" in reference
      ? getObjects(reference, "items")
      : Object.keys(data).map((key) => ({ key, path: key }));
  return items.map((item) => [
    getString(item, "path") ?? "",
    getString(data, getString(item, "key") ?? "") ?? "",
  ]);
}
