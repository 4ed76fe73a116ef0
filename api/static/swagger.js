// Starts Swagger UI on /docs, and switches between the ordinary route and all operations.
"use strict";

const operations = document.getElementById("operations");
if (location.search === "?all") operations.selectedIndex = 1;
// Drawing all operations at once takes seconds, so their sections begin closed.
const chooseExpansion = () => (operations.selectedIndex ? "none" : "list");

function makeKey() {
  // crypto.randomUUID is missing on plain HTTP.
  return Array.from(crypto.getRandomValues(new Uint32Array(3)), (part) => part.toString(16)).join("-");
}

function prepareRequest(request) {
  // Without the cookie of the pages, the caller is whoever pressed Authorize.
  request.credentials = "omit";
  if (!["GET", undefined].includes(request.method?.toUpperCase())) request.headers["Idempotency-Key"] ||= makeKey();
  return request;
}

function explainFailedSignIn(response) {
  // The dialogue shows only the fields that OAuth 2 has for errors.
  if (!response.ok && response.url.endsWith("/tokens/oauth2")) {
    response.data = { error_description: JSON.parse(response.text).detail };
  }
  return response;
}

const swagger = SwaggerUIBundle({
  dom_id: "#swagger",
  url: operations.value,
  docExpansion: chooseExpansion(),
  validatorUrl: null,
  tryItOutEnabled: true,
  defaultModelsExpandDepth: -1,
  requestInterceptor: prepareRequest,
  responseInterceptor: explainFailedSignIn,
});

operations.addEventListener("change", () => {
  swagger.getConfigs().docExpansion = chooseExpansion();
  swagger.specActions.updateUrl(operations.value);
  swagger.specActions.download(operations.value);
});
