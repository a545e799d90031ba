// Serves the three sites that `quickstart` uses: the k3s installer, OpenNebula's package repository and its marketplace.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { get as getHttp } from "node:http";
import { createServer, get as getHttps } from "node:https";

const repository = process.env.PACKAGE_REPOSITORY;
const get = repository.startsWith("https:") ? getHttps : getHttp;
const disk = readFileSync("/srv/guest.qcow2");
const md5 = createHash("md5").update(disk).digest("hex");
const appliances = JSON.parse(readFileSync("/srv/catalog.json", "utf8")).map((app, index) => ({
  ...app,
  _id: { $oid: `app-${index}` },
  opennebula_template:
    typeof app.opennebula_template === "string"
      ? app.opennebula_template
      : JSON.stringify(app.opennebula_template),
  files: [{ type: "OS", dev_prefix: "vd", driver: "qcow2", size: 32 * 2 ** 20, md5 }],
}));

const sites = {
  "get.k3s.io": (_, response) => response.end(readFileSync("/srv/k3s-install")),
  "marketplace.opennebula.io": ({ url }, response) =>
    response.end(url.includes("/download/") ? disk : JSON.stringify({ appliances })),
  "downloads.opennebula.io": ({ url }, response) =>
    get(repository + url.replace(/^\/repo/, ""), (answer) =>
      answer.pipe(response.writeHead(answer.statusCode, answer.headers)),
    ).on("error", () => response.writeHead(502).end()),
};

const tls = { key: readFileSync("/srv/tls.key"), cert: readFileSync("/srv/tls.crt") };
createServer(tls, (request, response) => {
  sites[request.headers.host.replace(/:443$/, "")](request, response);
}).listen(443, "192.0.2.1");
