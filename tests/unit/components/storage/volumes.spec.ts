import { itJudges } from "../../../support/ruleTable";

const hasNoEffect = (volume: string): string =>
  `${volume}.storageClass: has no effect on the claim that ${volume}.existingClaim names; leave one`;

itJudges("data volume", (storage) => ({ storage }), {
  refused: [
    [{ size: "big" }, 'storage.size: "big" is not'],
    [{ storageClass: "a b" }, 'storage.storageClass: "a b" is not the name of a Kubernetes object'],
    [{ existingClaim: "Kept" }, 'storage.existingClaim: "Kept" is not the name'],
    [{ existingClaim: "kept", storageClass: "fast" }, hasNoEffect("storage")],
  ],
});

itJudges("volume of the datastores", (datastores) => ({ storage: { datastores } }), {
  refused: [
    [{ size: "much" }, 'storage.datastores.size: "much" is not'],
    [{ storageClass: "a b" }, 'storage.datastores.storageClass: "a b" is not the name'],
    [{ existingClaim: "Kept" }, 'storage.datastores.existingClaim: "Kept" is not the name'],
    [{ existingClaim: "kept", storageClass: "nfs" }, hasNoEffect("storage.datastores")],
  ],
});
