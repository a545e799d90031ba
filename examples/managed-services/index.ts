import * as digitalocean from "@pulumi/digitalocean";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { OpenNebula } from "opennebula-kubernetes";

const region = "fra1";

const cluster = new digitalocean.KubernetesCluster("cloud", {
  region,
  version: digitalocean.getKubernetesVersionsOutput().latestVersion,
  nodePool: { name: "default", size: "s-4vcpu-8gb", nodeCount: 1 },
});
const kubernetes = new k8s.Provider("cloud", { kubeconfig: cluster.kubeConfigs[0].rawConfig });

const mysql = new digitalocean.DatabaseCluster(
  "opennebula",
  { region, engine: "mysql", version: "8", size: "db-s-1vcpu-1gb", nodeCount: 1 },
  { protect: true },
);
// Some of OpenNebula's tables have no primary key.
const mysqlConfig = new digitalocean.DatabaseMysqlConfig("opennebula", {
  clusterId: mysql.id,
  sqlRequirePrimaryKey: false,
});

const bucket = new digitalocean.SpacesBucket("opennebula-backups", { region }, { protect: true });
const bucketKey = new digitalocean.SpacesKey("opennebula-backups", {
  grants: [{ bucket: bucket.name, permission: "readwrite" }],
});

const frontEnd = new OpenNebula(
  "one",
  {
    version: "7.4.0",
    image: { reference: "registry.example.net/cloud/opennebula:7.4.0" },
    // The component stores the login in a Secret, so the program doesn't have to own the namespace.
    database: {
      host: mysql.privateHost,
      port: mysql.port,
      name: mysql.database,
      username: mysql.user,
      password: mysql.password,
      caCertificate: digitalocean.getDatabaseCaOutput({ clusterId: mysql.id }).certificate,
    },
    backup: {
      repository: {
        s3: {
          endpoint: pulumi.interpolate`https://${bucket.endpoint}`,
          bucket: bucket.name,
          accessKeyId: bucketKey.accessKey,
          secretAccessKey: bucketKey.secretKey,
        },
      },
    },
  },
  { providers: { kubernetes }, dependsOn: mysqlConfig },
);

export const { endpoints, oneadminPassword, backupPassword } = frontEnd;
