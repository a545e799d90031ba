import { docker, tryDocker } from "../../support/image/docker";
import { readFixture } from "../../support/projectFiles";
import { eventually } from "../../support/util/eventually";
import type { Pod } from "./pod";

const createServiceAccountFiles = `
cd /pod/account
printf 'a-token' >token
printf 'clouds' >namespace
openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=api -addext subjectAltName=DNS:kubernetes.default.svc \
  -keyout /pod/api-key -out ca.crt 2>/dev/null
chmod 0444 ca.crt token namespace
`;

/** A fake Kubernetes API server in the pod's network that logs every request. */
export class ApiServer {
  private constructor(private readonly container: string) {}

  static async start(pod: Pod): Promise<ApiServer> {
    await pod.asRoot(createServiceAccountFiles);
    const addHostsEntry = "echo 127.0.0.1 kubernetes.default.svc >>/etc/hosts";
    await docker(["exec", "--user", "0", pod.name, "sh", "-c", addHostsEntry]);
    const options = ["-d", "--user", "0", "--label", pod.name, "-v", `${pod.name}:/pod`];
    const ruby = ["--entrypoint", "/usr/bin/ruby", pod.image, "-e", readFixture("api-server.rb")];
    const network = ["--network", `container:${pod.name}`];
    const id = (await docker(["run", ...options, ...network, ...ruby])).trim();
    await eventually("the API server listens", async () => {
      return (await tryDocker(["exec", id, "nc", "-z", "127.0.0.1", "443"])).code === 0;
    });
    return new ApiServer(id);
  }

  async readRequests(): Promise<string> {
    const { stdout, stderr } = await tryDocker(["logs", this.container]);
    return stdout + stderr;
  }
}
