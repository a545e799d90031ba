import { expect } from "chai";
import { type ImageBuild, planImage } from "../../../../components/image/image";
import { settingsOf } from "../../../support/podParts";
import { itJudges } from "../../../support/ruleTable";

const context = { files: [], digest: "0123456789abcdef" };
const build: ImageBuild = { registry: "localhost:5000" };

function nameOf(more: ImageBuild = {}, version = "7.4.0", digest = context.digest): string {
  const { image } = settingsOf({ image: { build: { ...build, ...more } } });
  if (image.build === undefined) throw new Error("nothing to build");
  return planImage(version, image.build, { ...context, digest }).imageName as string;
}

describe("the packages of roles that run on demand", () => {
  it("are in an image with a name of its own", () => {
    const settings = settingsOf({ image: { build } }).image.build;
    const plans = [[], ["oneform", "oneks"]].map(
      (roles) => settings && planImage("7.4.0", settings, context, roles),
    );
    expect(plans[0]?.buildArgs).not.to.have.property("OPENNEBULA_ROLES");
    expect(plans[1]?.buildArgs.OPENNEBULA_ROLES).to.equal("oneform oneks");
    expect(plans[0]?.imageName).not.to.equal(plans[1]?.imageName);
  });
});

const together = "image.build.password: and `username` go together; give both, or neither to use D";
// Everyone can read the URLs in the image.
const withLogin = ["packageRepository", "packageKey"].flatMap((property) =>
  ["user:canary", "canary"].map(
    (login) =>
      [
        { build: { ...build, [property]: `https://${login}@mirror.example.net/repo` } },
        `image.build.${property}: the value (not shown) `,
      ] as const,
  ),
);

itJudges("image", (image) => ({ image }), {
  allowed: [
    { reference: "a" },
    { build },
    { build: { skipPush: true } },
    { build: { ...build, username: "u", password: "p" } },
  ],
  refused: [
    [{}, "image: has neither of `reference` and `build`, and this"],
    [{ reference: "a", build }, "image: has both of `reference` and `build`; leave one"],
    [{ build: {} }, "image.build.registry: is missing: nodes pull the image from a registry; wri"],
    [{ build: { ...build, username: "u" } }, together],
    [{ build: { ...build, password: "canary" } }, together],
    [{ reference: "a b" }, 'image.reference: "a b" is not an image reference'],
    [{ reference: "a", pullSecrets: ["b", "C"] }, 'image.pullSecrets[1]: "C" is not the name of'],
    [{ build: { registry: "https://r" } }, 'image.build.registry: "https://r" is more than a reg'],
    [{ build: { ...build, baseImage: "a b" } }, 'image.build.baseImage: "a b" is not an image ref'],
    [
      { build: { ...build, packageRepository: "m" } },
      'build.packageRepository: "m" is not an http',
    ],
    [{ build: { ...build, packageKey: "k" } }, 'image.build.packageKey: "k" is not an http'],
    [{ build: { ...build, platform: "arm" } }, 'image.build.platform: "arm" is not a platform'],
    ...withLogin,
  ],
});

describe("name of a built image", () => {
  it("is known before anything is built, and names no registry where there is none", () => {
    expect(nameOf()).to.match(/^localhost:5000\/opennebula:7\.4\.0-[0-9a-f]{12}$/);
    expect(nameOf({ registry: "r.example/a/b" })).to.match(/^r\.example\/a\/b\/opennebula:7/);
    expect(nameOf({ registry: undefined, skipPush: true }, "7.4")).to.match(/^opennebula:7\.4-/);
  });

  it("changes with all that changes the image, and with nothing else", () => {
    expect(nameOf({ username: "u", password: "p" })).to.equal(nameOf());
    const names = [
      nameOf(),
      nameOf({}, "7.4.1"),
      nameOf({}, "7.4.0", "another-content"),
      nameOf({ baseImage: "debian:13-slim" }),
      nameOf({ packageRepository: "https://mirror.example.net/repo" }),
      nameOf({ packageKey: "https://mirror.example.net/key" }),
      nameOf({ platform: "linux/arm64" }),
    ];
    expect(new Set(names)).to.have.property("size", names.length);
  });
});
