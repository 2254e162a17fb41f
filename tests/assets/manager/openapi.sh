#!/bin/bash
# openapi.sh MGRP: lints the OpenAPI document with Redocly, and reads a pool of 1 PiB with a C# client that NSwag generates.
set -euo pipefail
mgrp=$(realpath "$1")
work=$(mktemp -d)
cd "$work"
export REDOCLY_TELEMETRY=off REDOCLY_SUPPRESS_UPDATE_NOTICE=true DOTNET_CLI_TELEMETRY_OPTOUT=1

dotnet tool install --tool-path tools NSwag.ConsoleCore --version '14.*'
npm install --prefix tools --ignore-scripts --no-audit --no-fund @redocly/cli@1

mkfifo input
exec 9<> input
"$mgrp" dev --dir "$work/cluster" <&9 > dev.log 2>&1 &
cluster=$!
trap 'kill "$cluster"; wait "$cluster" || true; rm -rf "$work"' EXIT
grep -m 1 '^READY' <(timeout 180 tail --pid "$cluster" -n +1 -F dev.log)

ceph() { "$mgrp" ceph --dir "$work/cluster" "$@"; }
ceph osd pool create large 1
ceph osd pool set-quota large max_bytes $((1 << 50))
for module in checkup diagnose preview rebalance; do
  ceph mgr module enable "$module"
done
key=reader:$(ceph auth_key_create reader)
url=$(ceph mgr services | grep -m 1 -oE 'https://127[0-9.:]+')
curl --noproxy '*' -skf -u "$key" "$url/api/v2/openapi.json" > openapi.json

tools/node_modules/.bin/redocly lint --format summary openapi.json

dotnet new console --no-restore --no-update-check -o client
tools/nswag openapi2csclient /input:openapi.json /output:client/Api.cs /namespace:Api /classname:Client \
  /jsonLibrary:SystemTextJson /operationGenerationMode:SingleClientFromOperationId
cat > client/Program.cs <<'END'
var http = new HttpClient(new HttpClientHandler { UseProxy = false, ServerCertificateCustomValidationCallback = (_, _, _, _) => true });
http.DefaultRequestHeaders.Authorization = new("Bearer", args[1]);
var api = new Api.Client(http) { BaseUrl = args[0] };
var pool = (await api.Get_cluster_poolAsync(null)).Single(pool => pool.Name == "large");
var growth = await api.Get_cluster_pool_growthAsync();
var thresholds = (await api.Get_pageAsync()).Values
    .SelectMany(pages => pages)
    .SelectMany(page => page.Sections)
    .Sum(section => section.Thresholds.Count);
Console.WriteLine($"quota {pool.Quota_max_bytes}, growth of {growth.Count} pools, {thresholds} thresholds");
return pool.Quota_max_bytes == 1L << 50 && thresholds > 0 ? 0 : 1;
END
dotnet run --project client -- "$url" "$key"
