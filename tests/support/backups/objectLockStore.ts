import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { skipBecause } from "../mocha/skip";
import { useTools } from "../mocha/tools";
import { listen, closeServer } from "../servers/fakeHttpServer";
import { ServerProcesses } from "../servers/serverProcesses";
import { findExecutableOnPath } from "../util/findExecutable";
import { createTempDir } from "../util/tempDir";
import type { TestCa, CertificateFiles } from "../util/testCa";

/** The credentials and region of the store. */
const access = {
  accessKeyId: "an-id",
  secretAccessKey: "a-secret-key",
  region: "eu-central-1",
} as const;

/** More access keys with full access and the same secret key (SeaweedFS only). Each repository needs a dedicated key. */
const otherKeyIds = ["for-front-end", "for-vms"];

/** The commands of S3 servers with versioning and Object Lock: MinIO and SeaweedFS. */
type StoreCommand = "minio" | "weed";

/** An S3-compatible object store on the loopback interface. */
export class ObjectLockStore {
  private constructor(
    private readonly programs: ServerProcesses,
    private readonly ports: readonly string[],
    readonly endpoint: string,
  ) {}

  static async start(
    command: StoreCommand,
    certificate?: CertificateFiles,
  ): Promise<ObjectLockStore> {
    const ports = await findFreePorts(8);
    const directory = createTempDir();
    const args =
      command === "minio" ? buildMinioArgs(ports, directory) : buildWeedArgs(ports, directory);
    if (certificate) {
      writeFileSync(join(directory, "public.crt"), certificate["tls.crt"]);
      writeFileSync(join(directory, "private.key"), certificate["tls.key"]);
    }
    const address = `127.0.0.1:${ports[0] ?? ""}`;
    // With TLS enabled, MinIO responds to plain HTTP with status 400.
    const isReady = (): Promise<boolean> =>
      fetch(`http://${address}`).then(
        ({ status }) => status === (certificate ? 400 : 403),
        () => false,
      );
    const programs = new ServerProcesses();
    const env = { ...process.env, ...minioVariables, HOME: directory };
    await programs.start(command, args, isReady, env);
    return new ObjectLockStore(programs, ports, `http${certificate ? "s" : ""}://${address}`);
  }

  /** Returns the component's `s3` argument for a bucket. */
  bucket(bucket: string, prefix?: string) {
    return { endpoint: this.endpoint, bucket, ...(prefix && { prefix }), ...access };
  }

  async stop(): Promise<void> {
    await this.programs.stop();
    // SeaweedFS leaves its sockets in /tmp.
    for (const file of readdirSync("/tmp").filter((name) => name.startsWith("seaweedfs-"))) {
      if (this.ports.some((port) => file.endsWith(`-${port}.sock`))) rmSync(join("/tmp", file));
    }
  }
}

const minioVariables = {
  MINIO_ROOT_USER: access.accessKeyId,
  MINIO_ROOT_PASSWORD: access.secretAccessKey,
  MINIO_SITE_REGION: access.region,
  MINIO_BROWSER: "off",
  // Disables the online update check.
  MINIO_UPDATE: "off",
};

function buildMinioArgs([port = ""]: readonly string[], directory: string): string[] {
  const flags = ["--address", `127.0.0.1:${port}`, "--certs-dir", directory];
  return ["server", "--quiet", ...flags, join(directory, "data")];
}

/** SeaweedFS runs four servers in one process, each with an HTTP and a gRPC port. */
function buildWeedArgs(ports: readonly string[], directory: string): string[] {
  const config = join(directory, "keys.json");
  const { accessKeyId: accessKey, secretAccessKey: secretKey } = access;
  const identities = [
    {
      name: "all",
      credentials: [accessKey, ...otherKeyIds].map((id) => ({ accessKey: id, secretKey })),
      actions: ["Admin"],
    },
    {
      name: "reader",
      credentials: [{ accessKey: "a-reader", secretKey }],
      actions: ["Read", "List"],
    },
  ];
  writeFileSync(config, JSON.stringify({ identities }));
  const portFlags = ["s3", "master", "volume", "filer"].flatMap((name, index) => [
    `-${name}.port=${ports[index] ?? ""}`,
    `-${name}.port.grpc=${ports[index + 4] ?? ""}`,
  ]);
  return [
    ...["server", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", `-dir=${directory}`, ...portFlags],
    ...["-s3", `-s3.config=${config}`, "-s3.port.iceberg=0", "-volume.max=0"],
    "-master.volumeSizeLimitMB=64",
  ];
}

async function findFreePorts(count: number): Promise<string[]> {
  const servers = Array.from({ length: count }, () => createServer());
  const addresses = await Promise.all(servers.map((server) => listen(server)));
  for (const server of servers) closeServer(server);
  return addresses.map((address) => address.split(":")[1] ?? "");
}

/**
 * Runs the first installed store for the duration of the suite. Skips the suite if there is none, or if Ruby lacks the
 * S3 SDK. With `ca`, the store serves TLS (MinIO only).
 */
export function useObjectLockStore(
  commands: readonly StoreCommand[],
  ca?: TestCa,
): () => ObjectLockStore {
  const started: ObjectLockStore[] = [];
  useTools("restic", "gem:aws-sdk-s3", "gem:webrick");
  before(async function () {
    const command = commands.find((name) => findExecutableOnPath(name, process.env));
    if (command === undefined) skipBecause(this, `${commands.join(" or ")} is not on PATH`);
    started.push(await ObjectLockStore.start(command, await ca?.issue(["127.0.0.1"])));
  });
  after(() => Promise.all(started.map((store) => store.stop())));
  return () => {
    const [store] = started;
    if (store === undefined) throw new Error("The object store hasn't started");
    return store;
  };
}
