import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../../index";
import { callAsOneadmin, type OnedAccess } from "../../../image/support/xmlRpc";
import { lowCpuServices, waitForLeaderPod } from "../../../support/cluster/replicaSettings";
import { Writers } from "../../../support/cluster/writers";
import { captureFailure, useEngineProject } from "../../../support/engine/engineProject";
import { readLoadBalancerIp } from "../../../support/engine/planEffects";
import { getConfiguredRepository } from "../../../support/image/packageRepository";
import {
  applyManifests,
  execInPod,
  kubectl,
  readJsonPath,
  startPod,
} from "../../../support/kubernetes/kubectl";
import { skipBecause } from "../../../support/mocha/skip";
import { Browser } from "../../../support/servers/browser";
import { createServerCertificate, selectX509 } from "../../../support/servers/serverAuth";
import { logIn } from "../../../support/servers/sunstone";
import { eventually } from "../../../support/util/eventually";
import { clusterMistakes, containerMistakes } from "../../../support/validation/preflightMistakes";

const password = "A-password-of-the-configured-cloud";
const kvmrc = "/var/lib/one/remotes/etc/vmm/kvm/kvmrc";
const views = "/etc/one/fireedge/sunstone/views";
const datastore = "/var/lib/one/datastores/1";

type Args = Partial<OpenNebulaArgs>;

/** Defines the tests that apply wrong and right configurations to a running cloud. One replica gets all of them. */
export function describeConfiguration(replicas: number): void {
  // The tests share one deployment and run in order.
  describe(`The configuration of a running cloud with ${replicas} replicas`, function () {
    this.timeout(1_200_000);
    before(function () {
      if (getConfiguredRepository() === undefined) {
        skipBecause(this, "the stubs don't load a configuration");
      }
    });
    const namespace = `configuration-${replicas}`;
    const cloud = useEngineProject(namespace, {
      replicas: String(replicas),
      "credentials.oneadminPassword": password,
      ...(replicas > 1 && { "storage.datastores.accessMode": "ReadWriteMany" }),
    });
    let access: OnedAccess;

    async function up(args: Args): Promise<string> {
      for (const input of ["settings", "remotes", "configFiles"] as const) {
        cloud.project.setInput(input, args[input] ?? []);
      }
      cloud.project.setInput("pod", args.pod ?? {});
      return (await cloud.project.stack.up()).stdout;
    }

    async function run(script: string, container = "oned"): Promise<string> {
      const pod = replicas === 1 ? `${namespace}-0` : await waitForLeaderPod({ namespace });
      return execInPod({ namespace, pod, container }, script);
    }

    const listPods = () =>
      readJsonPath(
        "{.items[*].metadata.uid}",
        "-n",
        namespace,
        "pods",
        "-l",
        "app.kubernetes.io/component=front-end",
      );

    function writeFiles(files: Readonly<Record<string, string | Buffer>>): void {
      for (const [name, content] of Object.entries(files)) {
        const path = join(cloud.project.directory, name);
        mkdirSync(dirname(path), { recursive: true });
        writeFileSync(path, content);
      }
    }

    before(async () => {
      cloud.project.setInput("services", lowCpuServices);
      await up({});
      access = { address: await readLoadBalancerIp(namespace), password };
    });

    describe("while a client writes", () => {
      let pods: string;
      let writers: Writers;
      before(async () => {
        pods = await listPods();
        writers = new Writers(access, { interval: 1000, timeout: 20 });
        await writers.start();
      });
      after(() => writers.stop());

      // tests/long/image/preflight.spec.ts tries the others.
      const tried = [...containerMistakes.slice(-2), ...(replicas === 1 ? clusterMistakes : [])];
      for (const { title, args, message } of tried) {
        it(`rejects ${title}`, async () => {
          expect(await captureFailure(() => up(args)))
            .to.match(message)
            .and.not.to.contain("canary");
        });
      }

      it("restarts no pod and fails no write, also when the inputs are reverted", async () => {
        await up({});
        await writers.stop();
        expect(await listPods()).to.equal(pods);
        expect(writers.failures).to.equal(0);
        expect(await writers.findLost()).to.deep.equal([]);
      });
    });

    describe("when it is right", () => {
      if (replicas === 1) {
        it("lets OneFlow and OneGate log in with X.509, and gives them no other file of /etc/one/auth", async () => {
          const { cert, key } = await createServerCertificate();
          await up({
            settings: selectX509("/var/lib/one/remotes/cert.pem", "/etc/one/auth/pk.pem"),
            remotes: [{ path: "cert.pem", content: cert }],
            configFiles: [{ path: "auth/pk.pem", content: key, secret: true }],
          });
          await run("oneuser create services /CN=services --driver server_x509 --group 0");
          for (const daemon of ["oneflow", "onegate"]) {
            const found = await run(
              `ls /etc/one/auth; ruby -I/usr/lib/one/ruby -rload_opennebula_paths -ropennebula -ryaml -ropennebula/server_x509_auth -e '
              token = OpenNebula::ServerX509Auth.new.login_token(Time.now.to_i + 600, "oneadmin")
              p OpenNebula::User.new_with_id(0, OpenNebula::Client.new(token)).info'`,
              daemon,
            );
            expect(found.trim().split("\n")).to.deep.equal([
              "cert.pem",
              "key.pem",
              "server_x509_auth.conf",
              "nil",
            ]);
          }
        });

        it("applies settings, a storage driver of 100 files, a Sunstone view and a sidecar", async () => {
          const driver = Array.from(
            { length: 100 },
            (_, index) =>
              [
                `array/action${index}`,
                `#!/bin/sh\n# ${"x".repeat(12_000)}\necho ${index}\n`,
              ] as const,
          );
          const dashboard = await run(`cat ${views}/user/dashboard-tab.yaml`);
          const images = await run(`cat ${views}/user/image-tab.yaml`);
          writeFiles({
            ...Object.fromEntries(driver),
            "array/firmware.bin": Buffer.from([0, 255, 254]),
            "desk/dashboard-tab.yaml": dashboard,
            "desk/image-tab.yaml": images,
          });
          const args: Args = {
            remotes: [
              { path: "tm/array", directory: "array" },
              {
                path: "etc/datastore/array/array.conf",
                content: "TOKEN=array-canary\n",
                secret: true,
              },
            ],
            configFiles: [{ path: "fireedge/sunstone/views/desk", directory: "desk" }],
            settings: [
              { file: kvmrc, path: "MIGRATE_OPTIONS", value: "--unsafe --auto-converge" },
              { file: "/etc/one/oned.conf", path: "LOG_CALL_FORMAT", value: 'Req:%i "%m"' },
              { file: `${views}/sunstone-views.yaml`, path: "groups/oneadmin", value: '["desk"]' },
              {
                file: `${views}/sunstone-views.yaml`,
                path: "views/desk",
                value: '{"name":"Help desk","description":"Images"}',
                action: "ins",
              },
            ],
            pod: {
              annotations: { "example.net/team": "cloud" },
              env: [{ name: "ARRAY_URL", value: "https://$(HOME)$$" }],
              volumes: [{ name: "spool", mountPath: "/mnt/spool" }],
              sidecars: [
                {
                  name: "shipper",
                  image: "busybox:latest",
                  args: [
                    "sh",
                    "-c",
                    "trap exit TERM; echo ready >/spool/shipper; sleep 86400 & wait",
                  ],
                  volumeMounts: [
                    { name: "spool", mountPath: "/spool" },
                    { name: "logs", mountPath: "/logs", readOnly: true },
                  ],
                },
              ],
            },
          };
          expect(await up(args)).not.to.contain("array-canary");
          const results =
            await run(`. ${kvmrc}; echo "$MIGRATE_OPTIONS"; echo "$ARRAY_URL"; cd /var/lib/one/remotes
          tm/array/action99; od -An -tx1 tm/array/firmware.bin; cat etc/datastore/array/array.conf /mnt/spool/shipper
          grep LOG_CALL_FORMAT /var/lib/one/config`);
          expect(results.trim().split("\n")).to.deep.equal([
            "--unsafe --auto-converge",
            "https://$(HOME)$$",
            "99",
            " 00 ff fe",
            "TOKEN=array-canary",
            "ready",
            'LOG_CALL_FORMAT=Req:%i "%m"',
          ]);
          expect(
            await kubectl(["-n", namespace, "get", "configmaps,pods", "-o", "json"]),
          ).not.to.contain("array-canary");
          expect(readFileSync(cloud.project.stateFile, "utf8")).not.to.contain("array-canary");
          await cloud.project.stack.preview({ expectNoChanges: true });
        });

        it("shows the custom view in a browser", async () => {
          const browser = await Browser.create();
          try {
            const page = await logIn(
              browser,
              `http://${access.address}:2616`,
              "oneadmin",
              password,
            );
            // The view has only the images, so the sidebar lacks the other groups of oneadmin's usual view.
            await page.locator("[data-cy=sidebar] [data-cy=storage]").waitFor();
            expect(
              await page.locator("[data-cy=instances], [data-cy=infrastructure]").count(),
            ).to.equal(0);
            expect(await page.locator("[data-cy=header-view-button]").innerText()).to.match(/^H/);
          } finally {
            await browser.close();
          }
        });

        it("deletes an upload once oned has copied it, and rejects one that doesn't fit", async () => {
          const api = `http://${access.address}:2616/fireedge/api`;
          const login = await fetch(`${api}/auth/`, {
            method: "POST",
            headers: { "content-type": "application/json" },
            body: JSON.stringify({ user: "oneadmin", token: password }),
          });
          const cookie = login.headers
            .getSetCookie()
            .map((line) => line.split(";")[0])
            .join("; ");
          const body = new FormData();
          body.append("files", new Blob([Buffer.alloc(2 ** 20, 1)]), "disk.raw");
          const upload = await fetch(`${api}/image/upload`, {
            method: "POST",
            headers: { cookie },
            body,
          });
          const [path = ""] = ((await upload.json()) as { data: string[] }).data;
          expect(await run(`findmnt -no SOURCE -T ${path}`)).to.contain(
            ".opennebula-kubernetes-uploads",
          );
          await callAsOneadmin(access, "image.allocate", `NAME=uploaded\nPATH=${path}`, 1);
          await eventually(
            "the upload is deleted",
            async () => (await run("ls /var/tmp/sunstone")) === "",
            60,
            2000,
          );
          expect(await run("oneimage list --no-header -l STAT")).to.contain("rdy");
          const huge = `curl -sm 5 -X POST -H 'Cookie: ${cookie}' -H 'Content-Type: multipart/form-data; boundary=x' -H 'Content-Length: ${2 ** 50}' http://127.0.0.1:2616/fireedge/api/image/upload || true`;
          expect(await run(huge)).to.contain("has space for an upload of");
        });
      }

      it("moves a datastore to its own PVC, but only with its images, and retires it in two steps", async () => {
        const volume = { name: "images", mountPath: datastore, existingClaim: "images" };
        const mounted = { pod: { volumes: [volume] } };
        const spec = {
          accessModes: ["ReadWriteMany"],
          resources: { requests: { storage: "1Gi" } },
        };
        await applyManifests([
          {
            apiVersion: "v1",
            kind: "PersistentVolumeClaim",
            metadata: { name: "images", namespace },
            spec,
          },
        ]);
        await run(`mkdir -p ${datastore} && echo disk >${datastore}/old`);
        const pods = await listPods();
        expect(await captureFailure(() => up(mounted))).to.match(
          /datastore 1 lacks \d+ of the datastore's files/,
        );
        expect(await listPods()).to.equal(pods);

        await startPod(namespace, "copy", {
          securityContext: {
            runAsNonRoot: true,
            runAsUser: 9869,
            fsGroup: 9869,
            seccompProfile: { type: "RuntimeDefault" },
          },
          terminationGracePeriodSeconds: 0,
          volumes: [{ name: "images", persistentVolumeClaim: { claimName: "images" } }],
          containers: [
            {
              name: "copy",
              image: "busybox:latest",
              args: ["sleep", "3600"],
              volumeMounts: [{ name: "images", mountPath: "/images" }],
              securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
            },
          ],
        });
        const inCopy = (script: string, input = "") =>
          kubectl(["-n", namespace, "exec", "-i", "copy", "--", "sh", "-c", script], { input });
        await inCopy(
          "base64 -d | tar -xz -C /images",
          await run(`cd ${datastore} && tar -cz -- * | base64`),
        );
        await up(mounted);
        await run(`echo disk >${datastore}/new`, "sshd");
        expect(await inCopy("cat /images/old /images/new")).to.equal("disk\ndisk\n");

        expect(await captureFailure(() => up({}))).to.contain(
          "the volume of datastore 1 can't be removed",
        );
        if (replicas > 1) return;
        await up({ pod: { volumes: [{ ...volume, readOnly: true }] } });
        await up({});
        expect(await run(`ls -A ${datastore}`))
          .to.contain("old")
          .and.not.to.contain(".volume");
      });
    });
  });
}
