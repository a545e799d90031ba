import { expect } from "chai";
import { type ImageBuild, planImage } from "../../../../components/image/image";
import { resolveTestSettings } from "../../../support/pulumi/frontEndPod";
import { describeValidation } from "../../../support/validation/problems";

const context = { files: [], digest: "0123456789abcdef" };
const build: ImageBuild = { registry: "localhost:5000" };

function getImageName(
  overrides: ImageBuild = {},
  version = "7.4.0",
  digest = context.digest,
): string {
  const { image } = resolveTestSettings({ image: { build: { ...build, ...overrides } } });
  if (image.build === undefined) throw new Error("nothing to build");
  return planImage(version, image.build, { ...context, digest }).imageName as string;
}

describe("optional image roles", () => {
  it("are passed as a build argument and change the image name", () => {
    const settings = resolveTestSettings({ image: { build } }).image.build;
    const plans = [[], ["oneform", "oneks"]].map(
      (roles) => settings && planImage("7.4.0", settings, context, roles),
    );
    expect(plans[0]?.buildArgs).not.to.have.property("OPENNEBULA_ROLES");
    expect(plans[1]?.buildArgs.OPENNEBULA_ROLES).to.equal("oneform oneks");
    expect(plans[0]?.imageName).not.to.equal(plans[1]?.imageName);
  });
});

describe("waived patches", () => {
  const resolve = (...waivedPatches: string[]) =>
    resolveTestSettings({ image: { build: { ...build, waivedPatches } } }).image.build;

  it("are passed as a build argument", () => {
    const settings = resolve("kvm-save", "calls");
    const plan = settings && planImage("7.4.0", settings, context);
    expect(plan?.buildArgs.OPENNEBULA_WAIVED_PATCHES).to.equal("kvm-save calls");
  });

  it("must be names", () => {
    expect(() => resolve("kvm-save.sed")).to.throw("image.build.waivedPatches[0]");
  });
});

// Anyone with the image can read these URLs.
const urlsWithCredentials = ["packageRepository", "packageKey"].flatMap((property) =>
  ["user:canary", "canary"].map(
    (userInfo) =>
      [
        { build: { ...build, [property]: `https://${userInfo}@mirror.example.net/repo` } },
        "Invalid",
        `image.build.${property}`,
      ] as const,
  ),
);

describeValidation("image", (image) => ({ image }), {
  valid: [
    { reference: "a" },
    { build },
    { build: { skipPush: true } },
    { build: { ...build, username: "u", password: "p" } },
  ],
  invalid: [
    [{}, "Required", "image"],
    [{ reference: "a", build }, "Conflict", "image"],
    [{ build: {} }, "Required", "image.build.registry"],
    [{ build: { ...build, username: "u" } }, "Required", "image.build.password"],
    [{ build: { ...build, password: "canary" } }, "Required", "image.build.password"],
    [{ reference: "a b" }, "Invalid", "image.reference"],
    [{ reference: "a", pullSecrets: ["b", "C"] }, "Invalid", "image.pullSecrets[1]"],
    [{ build: { registry: "https://r" } }, "Invalid", "image.build.registry"],
    [{ build: { ...build, baseImage: "a b" } }, "Invalid", "image.build.baseImage"],
    [{ build: { ...build, packageRepository: "m" } }, "Invalid", "image.build.packageRepository"],
    [{ build: { ...build, packageKey: "k" } }, "Invalid", "image.build.packageKey"],
    [{ build: { ...build, platform: "arm" } }, "Invalid", "image.build.platform"],
    ...urlsWithCredentials,
  ],
});

describe("the name of a built image", () => {
  it("is known before the build, and includes the registry only if one is set", () => {
    expect(getImageName()).to.match(/^localhost:5000\/opennebula:7\.4\.0-[0-9a-f]{12}$/);
    expect(getImageName({ registry: "r.example/a/b" })).to.match(/^r\.example\/a\/b\/opennebula:7/);
    expect(getImageName({ registry: undefined, skipPush: true }, "7.4")).to.match(
      /^opennebula:7\.4-/,
    );
  });

  it("changes with each build input, but not with the registry credentials", () => {
    expect(getImageName({ username: "u", password: "p" })).to.equal(getImageName());
    const names = [
      getImageName(),
      getImageName({}, "7.4.1"),
      getImageName({}, "7.4.0", "another-content"),
      getImageName({ baseImage: "debian:13-slim" }),
      getImageName({ packageRepository: "https://mirror.example.net/repo" }),
      getImageName({ packageKey: "https://mirror.example.net/key" }),
      getImageName({ platform: "linux/arm64" }),
    ];
    expect(new Set(names)).to.have.property("size", names.length);
  });
});
