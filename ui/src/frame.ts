// Runs in a sandboxed frame without a network, and shows the document that the page posts to it.
interface Swagger {
  specActions: { updateSpec(text: string): void };
}
declare function SwaggerUIBundle(options: object): Swagger;

const dark = matchMedia("(prefers-color-scheme: dark)");
const followTheme = () => document.documentElement.classList.toggle("dark-mode", dark.matches);
followTheme();
dark.addEventListener("change", followTheme);
const swagger = SwaggerUIBundle({
  dom_id: "#document",
  spec: {},
  supportedSubmitMethods: [],
  validatorUrl: null,
  defaultModelsExpandDepth: 0,
  filter: true,
});
addEventListener("message", (event) => {
  if (event.source === parent && typeof event.data === "string") swagger.specActions.updateSpec(event.data);
});
