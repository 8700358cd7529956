import { defineConfig, type Plugin } from "vite";

/** Lists the output files in src/shell/preload.ts. Translations are left out. */
const listLazyFiles: Plugin = {
  name: "list-lazy-files",
  generateBundle(_, bundle) {
    const chunks = Object.values(bundle).filter((file) => file.type === "chunk");
    const lazy = chunks.filter((chunk) => !chunk.isEntry && !/\/src\/texts\//.test(chunk.facadeModuleId ?? ""));
    const holder = chunks.find((chunk) => chunk.code.includes("__LAZY_FILES__"));
    if (!holder) this.error("the placeholder of src/shell/preload.ts is not in the bundle");
    holder.code = holder.code.replace("__LAZY_FILES__", lazy.map((chunk) => chunk.fileName).join(" "));
  },
};

// Output files have no content hash, so concurrent builds cause a merge conflict instead of accumulating files.
// Browsers revalidate them by ETag.
export default defineConfig({
  base: "/console/",
  plugins: [listLazyFiles],
  server: { proxy: Object.fromEntries(["/v1", "/sign-in"].map((path) => [path, "http://127.0.0.1:4600"])) },
  build: {
    target: "es2022",
    // The page names the shared chunks, so that they download alongside the entry. preload.ts handles the other chunks.
    modulePreload: { polyfill: false, resolveDependencies: (_, files, { hostType }) => (hostType === "html" ? files : []) },
    assetsInlineLimit: 0,
    cssCodeSplit: false,
    rollupOptions: {
      output: {
        entryFileNames: "console.js",
        chunkFileNames: "[name].js",
        assetFileNames: "console[extname]",
      },
    },
  },
});
