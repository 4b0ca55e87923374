import vue from "@vitejs/plugin-vue";

export default {
  plugins: [vue({ template: { compilerOptions: { isCustomElement: tag => tag === "earlybird-seat-map" } } })],
  build: { rolldownOptions: { input: ["dom.html", "react.html", "vue.html"] } },
};
