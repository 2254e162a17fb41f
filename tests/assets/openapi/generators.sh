# shellcheck shell=bash
# Functions that generate clients from an OpenAPI document, and run a test's calls with them. They work in the current directory.
#
#   install_generators
#   call_with_clients https://127.0.0.1:8002/api/v2/module/shares/openapi.json NAME:KEY CALLS [ARGUMENT...]
#
# The directory CALLS has a C# program, which uses harness/Connection.cs, and calls.mts, which uses harness/connection.mts. Both get the
# arguments. The namespaces of the C# clients are NSwagApi and KiotaApi, and the TypeScript types are in './api.js'.
harness=$(dirname "$(realpath "${BASH_SOURCE[0]}")")/harness
export DOTNET_CLI_TELEMETRY_OPTOUT=1 KIOTA_CLI_TELEMETRY_OPTOUT=1 KIOTA_OFFLINE_ENABLED=true KIOTA_TUTORIAL_ENABLED=false
export MSBUILDDISABLENODEREUSE=1 UseSharedCompilation=false

install_typescript_generator() {
  # openapi-typescript accepts only TypeScript 5, so the latest compiler is installed under another name.
  npm install --prefix . --ignore-scripts --no-audit --no-fund --silent \
    openapi-typescript@7 openapi-fetch@0.17 typescript@5 typescript-latest@npm:typescript@7 ajv@8 @types/node@26
}

install_generators() {
  install_typescript_generator &&
    dotnet tool install --tool-path tools NSwag.ConsoleCore --version '14.*' &&
    dotnet tool install --tool-path tools Microsoft.OpenApi.Kiota --version '1.*' --allow-roll-forward
}

# fetch_document URL KEY: saves the document as openapi.json, and chooses the server and the key for the clients.
fetch_document() {
  export DOCUMENT_URL=$1 API_KEY=$2
  curl --noproxy '*' -skf -m 30 -u "$API_KEY" -o openapi.json "$DOCUMENT_URL"
}

# call_with_typescript FILE [ARGUMENT...]
call_with_typescript() {
  cp "$harness/connection.mts" . && cp "$1" calls.mts &&
    node_modules/.bin/openapi-typescript openapi.json --output api.ts &&
    node_modules/typescript-latest/bin/tsc --strict --module nodenext --target es2025 --types node --skipLibCheck calls.mts &&
    NODE_TLS_REJECT_UNAUTHORIZED=0 timeout 120 node --no-warnings calls.mjs "${@:2}"
}

# call_with_csharp CALLS [ARGUMENT...]
call_with_csharp() {
  mkdir -p csharp && rm -rf csharp/*.cs csharp/kiota && cp "$harness"/{Connection.cs,Clients.csproj} "$1"/*.cs csharp &&
    tools/nswag openapi2csclient /input:openapi.json /output:csharp/NSwagApi.cs /namespace:NSwagApi /classname:Client \
      /operationGenerationMode:SingleClientFromOperationId > /dev/null &&
    tools/kiota generate --language csharp --openapi openapi.json --output csharp/kiota --namespace-name KiotaApi \
      --exclude-backward-compatible --log-level error | tee kiota.log &&
    ! grep -q 'OpenAPI error' kiota.log && # Kiota still generates a client from an invalid document.
    timeout 600 dotnet run --project csharp -- "${@:2}"
}

# call_with_clients URL KEY CALLS [ARGUMENT...]
call_with_clients() {
  fetch_document "$1" "$2" && call_with_typescript "$3/calls.mts" "${@:4}" && call_with_csharp "${@:3}"
}
