import { existsSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { expect } from "chai";
import {
  appliedByHand,
  manifestFiles,
  writeFiles,
  type ManifestFile,
} from "../../../../../cli/lib/evaluate/manifests/files";
import type { Manifest } from "../../../../../cli/lib/evaluate/manifests/render";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { scratchForEach } from "../../../../support/scratch";

function manifest(kind: string, metadata: JsonObject, apiVersion = "v1"): Manifest {
  const content = { apiVersion, kind, metadata };
  return { content, shown: content, confidential: kind === "Secret" };
}

function files(...manifests: Manifest[]): ManifestFile[] {
  return manifestFiles(new Map(manifests.map((each, i) => [`urn:pulumi:dev::p::t::r${i}`, each])));
}

const names = (...manifests: Manifest[]): string[] => files(...manifests).map(({ file }) => file);

describe("the names of manifests", () => {
  it("sort in the order of applying", () => {
    const kinds = ["StatefulSet", "Ingress", "Service", "PersistentVolumeClaim", "Secret"];
    const all = [...kinds, "ServiceAccount", "Namespace"];
    expect(names(...all.map((kind) => manifest(kind, { name: "a" })))).to.deep.equal([
      "00-namespace-a.yaml",
      "30-serviceaccount-a.yaml",
      "40-secret-a.yaml",
      "50-persistentvolumeclaim-a.yaml",
      "60-service-a.yaml",
      "80-statefulset-a.yaml",
      "90-ingress-a.yaml",
    ]);
  });

  it("leave out the test pod, which only Pulumi's engine waits for", () => {
    const labelled = (component: string) =>
      manifest("Pod", {
        name: component,
        labels: {
          "app.kubernetes.io/name": "opennebula",
          "app.kubernetes.io/component": component,
        },
      });
    const applied = appliedByHand(files(labelled("trial"), labelled("other")));
    expect(applied.map(({ file }) => file)).to.deep.equal(["80-pod-other.yaml"]);
  });

  it("differ for objects whose names only differ in signs that files don't have", () => {
    const roles = ["a:b", "a-b"].map((name) => manifest("ClusterRole", { name }));
    const services = [
      { name: "a", namespace: "x" },
      { name: "a", namespace: "y" },
      { name: "x-a", namespace: "z" },
    ].map((metadata) => manifest("Service", metadata));
    const found = names(...roles, ...services);
    expect(new Set(found).size, found.join()).to.equal(5);
  });

  it("have the namespace and the group only where it takes them", () => {
    const found = names(
      manifest("Service", { name: "a", namespace: "x" }),
      manifest("Service", { name: "a", namespace: "y" }),
      manifest("Service", { name: "a", namespace: "y" }, "serving.example/v1"),
      manifest("Service", { name: "b", namespace: "x" }),
    );
    expect(found).to.deep.equal([
      "60-service-b.yaml",
      "60-service-x-a.yaml",
      "60-service-y-core-a.yaml",
      "60-service-y-serving.example-a.yaml",
    ]);
  });

  it("can't be given twice", () => {
    const twin = manifest("Service", { name: "a", namespace: "x" });
    expect(() => names(twin, twin)).to.throw(
      /Two resources describe the same object, Service a: t "r0" and t "r1"/,
    );
  });

  const urn = "urn:pulumi:dev::p::component$kubernetes:core/v1:Namespace";
  const part = (name: string, labels: JsonObject): [string, Manifest] => [
    `${urn}${name}`,
    manifest("Namespace", { name: "a", labels }),
  ];
  const [own, first] = [part("::own", { b: "1" }), part("Patch::first", { a: "1", b: "1" })];
  const second = part("Patch::second", { a: "2" });

  for (const [title, parts, owner] of [
    ["of several patches, of which the later one has its way", [first, second], second],
    ["of who declares the object and who completes it", [own, second], own],
    ["of the same, in any order", [second, own], own],
  ] as const) {
    it(`are one ${title}`, () => {
      const [merged, ...others] = manifestFiles(new Map(parts));
      expect(others).to.be.empty;
      expect(merged).to.include({ file: "00-namespace-a.yaml", urn: owner[0] });
      expect(merged?.text).to.match(/labels:\n {4}a: "2"\n {4}b: "1"\n/);
    });
  }
});

describe("the folder of manifests", () => {
  const folder = scratchForEach();
  const textOf = (name: string): string => readFileSync(folder.at(name), "utf8");
  const write = (...manifests: Manifest[]): void => {
    writeFiles(folder.path, files(...manifests));
  };
  const [service, secret] = ["Service", "Secret"].map((kind) => manifest(kind, { name: "a" }));
  if (service === undefined || secret === undefined) throw new Error("no manifests");

  it("loses the files of an earlier run, and keeps those of others", () => {
    folder.write("60-service-mine.yaml", "kind: Mine\n");
    write(service, secret);
    write(service);
    expect(readdirSync(folder.path).sort()).to.deep.equal([
      ".rehearsal",
      "60-service-a.yaml",
      "60-service-mine.yaml",
    ]);
  });

  it("is left alone when a file of somebody else's is in the way", () => {
    folder.write("60-service-a.yaml", "kind: Mine\n");
    expect(() => {
      write(service, secret);
    }).to.throw(/60-service-a\.yaml exists, and no rehearsal wrote it/);
    expect(textOf("60-service-a.yaml")).to.equal("kind: Mine\n");
    expect(existsSync(folder.at("40-secret-a.yaml"))).to.equal(false);
  });

  it("never loses a file that only the list names", () => {
    folder.write("out/.rehearsal", "../outside.yaml\nPulumi.yaml\n");
    const others = ["outside.yaml", "out/Pulumi.yaml"].map((name) => folder.write(name));
    writeFiles(folder.at("out"), []);
    expect(others.filter((file) => !existsSync(file))).to.deep.equal([]);
  });

  it("leaves files alone that are as they should be, and makes the others anew", () => {
    const inode = (): number => statSync(folder.at("60-service-a.yaml")).ino;
    write(service, secret);
    const before = inode();
    folder.write("40-secret-a.yaml", "kind: Changed\n");
    write(service, secret);
    expect(inode()).to.equal(before);
    expect(textOf("40-secret-a.yaml")).to.contain("kind: Secret");
    rmSync(folder.at("60-service-a.yaml"));
    write(service, secret);
    expect(textOf("60-service-a.yaml")).to.contain("kind: Service");
  });

  it("keeps secrets from other users", () => {
    const mode = (file: string): number => statSync(folder.at(file)).mode & 0o777;
    write({ ...secret, confidential: false });
    write(secret, service);
    expect(mode("40-secret-a.yaml")).to.equal(0o600);
    expect(mode("60-service-a.yaml") & 0o444).to.equal(0o444);
  });
});
