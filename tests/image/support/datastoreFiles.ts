/** Shell script that creates images, including a hard link and a sparse file, and a VM disk on the data volume. */
export const createDatastoreFiles = `
cd /pod/data/home/datastores && mkdir -p 0 1 && echo image >1/0a1b && ln 1/0a1b 1/linked
truncate -s 50M 1/sparse && echo end >>1/sparse && ln -s ../1/0a1b 0/disk.0 && chown -R 9869:9869 0 1
`;

/** Shell command that lists the files of the current datastore with their modes, sizes and links. */
export const listDatastoreFiles =
  "find . -mindepth 1 ! -name .opennebula-kubernetes -printf '%p %y %m %s %l %n\\n' | sort";
