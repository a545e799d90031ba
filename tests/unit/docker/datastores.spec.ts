import { expect } from "chai";
import { Library } from "../../support/library";

/** Starts a pod as the role prepare does: pod ORDINAL. Its data volume is /tmp/home-ORDINAL. */
const setting = `
  sed -i 's|=/datastores |=/tmp/datastores |' $LIBRARY/storage/datastores.sh
  mkdir /tmp/datastores
  pod() {
    mkdir -p /tmp/home-$1/{datastores,.opennebula-kubernetes}
    OPENNEBULA_POD=one-$1 OPENNEBULA_REPLICAS=3 HOME=/tmp/home-$1 bash -c '
      . $LIBRARY/load storage/datastores && mount_datastores $HOME' || echo "one-$1 ended with $?"
  }
  images() { mkdir -p /tmp/home-0/datastores/1 && echo old >/tmp/home-0/datastores/1/image; }
  # What the pods before this release did with an empty volume.
  mark() {
    mkdir -p /tmp/home-$1/.opennebula-kubernetes
    echo ffff | tee /tmp/datastores/.opennebula-kubernetes >/tmp/home-$1/.opennebula-kubernetes/datastores
  }
  ids() { cat /tmp/datastores/.opennebula-kubernetes /tmp/home-*/.opennebula-kubernetes/datastores | uniq -c | awk '{print $1}'; }
  files() { (cd /tmp/datastores && find . -type f ! -name .opennebula-kubernetes -printf '%p ' -exec cat {} +); }
`;

describe("The volume of images that several pods share", () => {
  const scripts = Library.forChapter("rsync");

  async function outcome(script: string): Promise<{ told: string; lines: string[] }> {
    const { stdout, stderr } = await scripts.script(`${setting}${script}`);
    return { told: stderr, lines: stdout.trim().split("\n") };
  }

  it("gets the images of the first pod, though the others start before it", async () => {
    const { lines, told } = await outcome(
      "images; pod 2 & pod 1 & wait; pod 0; files; pod 1; pod 2; ids",
    );
    expect(lines, told).to.deep.equal(["./1/image old", "4"]);
  });

  it("gets them too where an earlier release has had another pod begin it", async () => {
    const { lines, told } = await outcome(
      "images; mark 1; mark 2; pod 2; pod 0; files; pod 1; pod 2; pod 0; ids",
    );
    expect(lines, told).to.deep.equal(["./1/image old", "4"]);
  });

  it("gets them too where the first pod was killed while it marked the volume", async () => {
    const { lines, told } = await outcome(
      "images; echo moving >/tmp/datastores/.opennebula-kubernetes.new; pod 0; files; ids",
    );
    expect(lines, told).to.deep.equal(["./1/image old", "2"]);
  });

  it("isn't taken for complete by another pod while the first one copies", async () => {
    const { lines, told } = await outcome(`images
      echo aaaa >/tmp/own; mkdir -p /tmp/datastores/1 /tmp/home-0/.opennebula-kubernetes
      cp /tmp/own /tmp/home-0/.opennebula-kubernetes/datastores
      echo "moving aaaa" >/tmp/datastores/.opennebula-kubernetes
      echo ol >/tmp/datastores/1/image
      pod 1; cat /tmp/datastores/.opennebula-kubernetes; pod 0; files; ids`);
    expect(lines, told).to.deep.equal(["moving aaaa", "./1/image old", "3"]);
  });

  it("is begun by the first pod of a new front-end", async () => {
    const { lines, told } = await outcome("pod 1; ls -A /tmp/datastores; pod 0; pod 1; pod 2; ids");
    expect(lines, told).to.deep.equal(["4"]);
  });

  it("is refused where it has another front-end's files, or isn't the former one", async () => {
    const { told } = await outcome(`images; mark 1; mkdir /tmp/datastores/0; pod 0
      rm -r /tmp/datastores/{.opennebula-kubernetes,0} /tmp/home-0; pod 1; pod 0; pod 1`);
    const refusals = told.split("\n").filter((line) => line !== "");
    expect(refusals).to.have.length(3);
    expect(refusals[0]).to.contain("has files already (0)");
    expect(refusals[1]).to.contain("isn't the one with this front-end's images");
    expect(refusals[2]).to.contain("belongs to another front-end");
  });

  it("may be a new one after a restore, for all pods", async () => {
    const { lines, told } = await outcome(`images; pod 0; pod 1
      rm -r /tmp/datastores/{.opennebula-kubernetes,1}
      for each in 1 0; do
        OPENNEBULA_POD=one-$each bash -c ". $LIBRARY/load storage/datastores && replace_datastores /tmp/home-$each"
      done
      pod 1; pod 0; ids`);
    expect(lines, told).to.deep.equal(["3"]);
  });

  it("is missed where it isn't mounted any more", async () => {
    const { told } = await outcome("images; pod 0; rm -r /tmp/datastores; pod 0");
    expect(told).to.contain("which isn't mounted: declare storage.datastores again.");
  });

  it("needs room for all images, which stay on the data volume until then", async () => {
    const { told, lines } =
      await outcome(`images; head -c 3M /dev/zero >/tmp/home-0/datastores/1/large
      df() { printf 'Avail\n 1000\n'; }; export -f df
      pod 0; ls /tmp/home-0/datastores/1`);
    expect(told).to.match(/room for 0 MiB, and images and disks take 3 MiB: raise storage\.data/);
    expect(lines).to.deep.equal(["one-0 ended with 1", "image", "large"]);
  });
});
