import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/**
 * Defines `pod ORDINAL`, which starts a pod as the `prepare` command does. The pod's data volume is /tmp/home-ORDINAL.
 */
const prelude = `
  sed -i 's|=/datastores |=/tmp/datastores |' $LIBRARY/storage/datastores.sh
  mkdir /tmp/datastores
  pod() {
    mkdir -p /tmp/home-$1/{datastores,.opennebula-kubernetes}
    OPENNEBULA_POD=one-$1 OPENNEBULA_REPLICAS=3 HOME=/tmp/home-$1 bash -c '
      . $LIBRARY/load storage/datastores && mount_datastores $HOME' || echo "one-$1 ended with $?"
  }
  images() { mkdir -p /tmp/home-0/datastores/1 && echo old >/tmp/home-0/datastores/1/image; }
  # Marks an empty volume as earlier releases did.
  mark() {
    mkdir -p /tmp/home-$1/.opennebula-kubernetes
    echo ffff | tee /tmp/datastores/.opennebula-kubernetes >/tmp/home-$1/.opennebula-kubernetes/datastores
  }
  ids() { cat /tmp/datastores/.opennebula-kubernetes /tmp/home-*/.opennebula-kubernetes/datastores | uniq -c | awk '{print $1}'; }
  files() { (cd /tmp/datastores && find . -type f ! -name .opennebula-kubernetes -printf '%p ' -exec cat {} +); }
`;

describe("The shared datastores volume", () => {
  const scripts = ScriptSandbox.forSuite("rsync");

  async function run(script: string): Promise<{ stderr: string; lines: string[] }> {
    const { stdout, stderr } = await scripts.script(`${prelude}${script}`);
    return { stderr, lines: stdout.trim().split("\n") };
  }

  it("receives the images of the first pod even if the other pods start earlier", async () => {
    const { lines, stderr } = await run(
      "images; pod 2 & pod 1 & wait; pod 0; files; pod 1; pod 2; ids",
    );
    expect(lines, stderr).to.deep.equal(["./1/image old", "4"]);
  });

  it("receives the images even if another pod of an earlier release initialized the volume", async () => {
    const { lines, stderr } = await run(
      "images; mark 1; mark 2; pod 2; pod 0; files; pod 1; pod 2; pod 0; ids",
    );
    expect(lines, stderr).to.deep.equal(["./1/image old", "4"]);
  });

  it("receives the images even if the first pod was killed while writing the marker file", async () => {
    const { lines, stderr } = await run(
      "images; echo moving >/tmp/datastores/.opennebula-kubernetes.new; pod 0; files; ids",
    );
    expect(lines, stderr).to.deep.equal(["./1/image old", "2"]);
  });

  it("is blamed for a failed copy only if it forces an owner", async () => {
    const failing = "images; rsync() { return 23; }; export -f rsync";
    const forced =
      'stat() { [[ $2 == %u:%g ]] && echo 50000:50000 || command stat "$@"; }; export -f stat';
    expect((await run(`${failing}; ${forced}; pod 0`)).stderr).to.contain("the owner 50000:50000");
    expect((await run(`${failing}; pod 0`)).stderr).to.contain("failed to copy");
  });

  it("isn't treated as complete by other pods while the first pod is copying", async () => {
    const { lines, stderr } = await run(`images
      echo aaaa >/tmp/own; mkdir -p /tmp/datastores/1 /tmp/home-0/.opennebula-kubernetes
      cp /tmp/own /tmp/home-0/.opennebula-kubernetes/datastores
      echo "moving aaaa" >/tmp/datastores/.opennebula-kubernetes
      echo ol >/tmp/datastores/1/image
      pod 1; cat /tmp/datastores/.opennebula-kubernetes; pod 0; files; ids`);
    expect(lines, stderr).to.deep.equal(["moving aaaa", "./1/image old", "3"]);
  });

  it("is initialized by the first pod of a new front-end", async () => {
    const { lines, stderr } = await run("pod 1; ls -A /tmp/datastores; pod 0; pod 1; pod 2; ids");
    expect(lines, stderr).to.deep.equal(["4"]);
  });

  it("is rejected if it has another front-end's files or isn't the previous volume", async () => {
    const { stderr } = await run(`images; mark 1; mkdir /tmp/datastores/0; pod 0
      rm -r /tmp/datastores/{.opennebula-kubernetes,0} /tmp/home-0; pod 1; pod 0; pod 1`);
    const errors = stderr.split("\n").filter((line) => line !== "");
    expect(errors).to.have.length(3);
    expect(errors[0]).to.contain("already contains files (0)");
    expect(errors[1]).to.contain("doesn't contain this front-end's images");
    expect(errors[2]).to.contain("belongs to another front-end");
  });

  it("may be replaced for all pods after a restore", async () => {
    const { lines, stderr } = await run(`images; pod 0; pod 1
      rm -r /tmp/datastores/{.opennebula-kubernetes,1}
      for each in 1 0; do
        OPENNEBULA_POD=one-$each bash -c ". $LIBRARY/load storage/datastores && replace_datastores /tmp/home-$each"
      done
      pod 1; pod 0; ids`);
    expect(lines, stderr).to.deep.equal(["3"]);
  });

  it("is reported when it is no longer mounted", async () => {
    const { stderr } = await run("images; pod 0; rm -r /tmp/datastores; pod 0");
    expect(stderr).to.contain("that isn't mounted. Configure storage.datastores again.");
  });

  it("must have space for all images, which otherwise stay on the data volume", async () => {
    const { stderr, lines } =
      await run(`images; head -c 3M /dev/zero >/tmp/home-0/datastores/1/large
      df() { printf 'Avail\n 1000\n'; }; export -f df
      pod 0; ls /tmp/home-0/datastores/1`);
    expect(stderr).to.match(
      /has 0 MiB free, but images and disks need 3 MiB\. Increase storage\.data/,
    );
    expect(lines).to.deep.equal(["one-0 ended with 1", "image", "large"]);
  });
});
