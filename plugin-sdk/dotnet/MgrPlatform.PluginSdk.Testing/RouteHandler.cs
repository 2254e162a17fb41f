using System.Net;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Testing;

/// <summary>Sends the requests of an <see cref="HttpClient"/> to the module's routes.</summary>
internal sealed class RouteHandler(Cluster cluster, string caller, ApiKeyKind keyKind) : HttpMessageHandler
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var call = Cluster.DescribeRequest(caller, keyKind, request.Method.Method, request.RequestUri!.PathAndQuery);
        var body = request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
        var headers = request.Content is null
            ? request.Headers.NonValidated
            : request.Headers.NonValidated.Concat(request.Content.Headers.NonValidated);
        call["headers"] = new JsonObject(headers.Select(static header => KeyValuePair.Create(header.Key, (JsonNode?)$"{header.Value}")));
        call["body_base64"] = Convert.ToBase64String(body);
        call["form"] = "stream";

        var result = (await cluster.CallAsync("request", call).WaitAsync(cancellationToken).ConfigureAwait(false))!;
        var content = new StreamContent(new ResponseStream(cluster, (int)result["stream"]!));
        var response = new HttpResponseMessage((HttpStatusCode)(int)result["status"]!) { Content = content, RequestMessage = request };
        foreach (var (name, value) in result["headers"]!.AsObject())
        {
            _ = response.Headers.TryAddWithoutValidation(name, $"{value}") || content.Headers.TryAddWithoutValidation(name, $"{value}");
        }

        return response;
    }
}
