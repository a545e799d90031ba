import { existsSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import process from "node:process";
import { defineConfig } from "vitepress";

const site = resolve(import.meta.dirname, "..");
const docs = dirname(site);
const repository = "https://github.com/opennebula-kubernetes/opennebula-kubernetes";
// GitHub Pages serves a project's site below the repository's name.
const base = `${process.env.DOCS_BASE_PATH ?? ""}/`;

const readJson = (path) => JSON.parse(readFileSync(path, "utf8"));
const readTitle = (page) => /^# (.+)$/m.exec(readFileSync(join(docs, page), "utf8"))[1];

const sidebar = Object.entries(readJson(join(docs, "pages.json"))).map(([text, pages]) => ({
  text,
  collapsed: false,
  items: pages.map((page) => ({ text: readTitle(page), link: `/${page.replace(/\.md$/, "")}` })),
}));

/** Returns GitHub's anchor for a heading, so that the same links work there and on the site. */
function slugify(heading) {
  return heading
    .toLowerCase()
    .replace(/[^a-z0-9 _-]/g, "")
    .replaceAll(" ", "-");
}

/** Points links that leave docs/ to the file on GitHub, and fails the build if the file doesn't exist. */
function linkRepositoryFiles(markdown) {
  const render = markdown.renderer.rules.link_open;
  markdown.renderer.rules.link_open = (tokens, index, options, env, self) => {
    const [path, anchor] = tokens[index].attrGet("href").split("#");
    const target = resolve(dirname(env.path), path);
    if (path.startsWith("../") && relative(docs, target).startsWith("..")) {
      if (!existsSync(target)) throw new Error(`${env.relativePath} links to missing ${path}.`);
      const url = `${repository}/blob/main/${relative(dirname(docs), target)}`;
      tokens[index].attrSet("href", anchor === undefined ? url : `${url}#${anchor}`);
    }
    return render(tokens, index, options, env, self);
  };
}

export default defineConfig({
  title: "OpenNebula on Kubernetes",
  description: "A Pulumi component that runs the OpenNebula front-end on Kubernetes",
  base,
  srcDir: "..",
  // _index.md uses the Pulumi Registry's template syntax.
  srcExclude: ["site/**", "_index.md"],
  rewrites: { "README.md": "index.md" },
  ignoreDeadLinks: "localhostLinks",
  markdown: { anchor: { slugify }, attrs: { disable: true }, config: linkRepositoryFiles },
  transformPageData(page) {
    // The Registry's "package" layout doesn't exist here.
    delete page.frontmatter.layout;
  },
  // The pages are outside this package, so their imports of Vue don't resolve by themselves.
  vite: { resolve: { alias: { vue: join(site, "node_modules", "vue") } } },
  themeConfig: {
    sidebar,
    outline: [2, 3],
    search: { provider: "local", options: { detailedView: true } },
    nav: [
      { text: "Quick start", link: "/getting-started/quickstart" },
      { text: "Runbook", link: "/operations/runbook" },
      { text: "Reference", link: "/reference/configuration" },
    ],
    socialLinks: [{ icon: "github", link: repository }],
    editLink: { pattern: `${repository}/edit/main/docs/:path` },
  },
});
