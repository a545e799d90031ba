import { checkServerVersion } from "../../../../components/updateGuards/serverVersion";
import { itSays } from "../../../support/updateSteps";

const server = (reference?: string, more: object = {}) => ({
  database: { bundled: { ...(reference !== undefined && { reference }) } },
  ...more,
});

itSays("another version of the bundled database server", checkServerVersion, {
  'database.bundled.reference: "docker.io/library/mariadb:11.4" is older than the mariadb:12.0 of the last deployment, which has changed the data; give that one or a newer one.':
    [[server("mariadb:12.0"), server()]],
  "is older than": [
    [server(), server("registry.example.net:5000/mariadb:10.11.9-jammy@sha256:ab")],
    [server("mariadb:11.10"), server("mariadb:11.8")],
  ],
  "": [
    [server("mariadb:11.4.2"), server("mariadb:11.4.1")],
    [server(), server("mariadb:12.0")],
    [server("mariadb:12.0"), server("mariadb")],
    [server("mariadb:12.0"), server("registry.example.net:5000/mariadb")],
    [server("mariadb:12.0"), { database: undefined }],
    [server("mariadb:12.0"), server("mariadb:11.4"), {}],
    [server("mariadb:12.0"), server("mariadb:11.4", { namespace: "other" })],
  ],
});
