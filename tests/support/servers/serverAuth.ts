import type { Setting } from "../../../index";
import { runForOutput } from "../util/runCommand";

/** Creates a self-signed certificate with an RSA key, which OpenNebula's X.509 drivers require. */
export async function createServerCertificate(): Promise<{ cert: string; key: string }> {
  const args = "req -x509 -newkey rsa:2048 -nodes -subj /CN=services -keyout -".split(" ");
  const [key = "", cert = ""] = (await runForOutput("openssl", args)).split(/(?=-----BEGIN CERT)/);
  return { cert, key };
}

/** Returns the settings with which OneFlow and OneGate log in as the user "services", with the files at these paths. */
export function selectX509(cert: string, key: string): Setting[] {
  const options = { ":srv_user": "services", ":one_cert": cert, ":one_key": key };
  return [
    ...Object.entries(options).map(([path, value]) => ({
      file: "/etc/one/auth/server_x509_auth.conf",
      path,
      value,
    })),
    ...["oneflow", "onegate"].map((name) => ({
      file: `/etc/one/${name}-server.conf`,
      path: ":core_auth",
      value: "x509",
    })),
  ];
}
