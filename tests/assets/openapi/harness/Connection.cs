using System.Text.Json.Nodes;
using Microsoft.Kiota.Abstractions.Authentication;
using Microsoft.Kiota.Bundle;

/// <summary>The generated clients, connected to the server that the document names.</summary>
internal static class Connection
{
    private static string BaseUrl
    {
        get
        {
            var server = JsonNode.Parse(File.ReadAllText("openapi.json"))!["servers"]?[0]?["url"]?.ToString() ?? "/";
            return new Uri(new Uri(Environment.GetEnvironmentVariable("DOCUMENT_URL")!), server).AbsoluteUri.TrimEnd('/');
        }
    }

    public static NSwagApi.Client NSwag() => new(CreateHttpClient()) { BaseUrl = BaseUrl };

    public static KiotaApi.ApiClient Kiota() =>
        new(new DefaultRequestAdapter(new AnonymousAuthenticationProvider(), httpClient: CreateHttpClient()) { BaseUrl = BaseUrl });

    private static HttpClient CreateHttpClient()
    {
        var handler = new HttpClientHandler { UseProxy = false, ServerCertificateCustomValidationCallback = (_, _, _, _) => true };
        var client = new HttpClient(handler);
        client.DefaultRequestHeaders.Authorization = new("Bearer", Environment.GetEnvironmentVariable("API_KEY"));
        return client;
    }
}
