using System.Net;
using MgrPlatform.Plugins.Rest.Certificates;

namespace MgrPlatform.Plugins.Rest.Server;

/// <summary>The names under which clients reach the server. They can change while it runs.</summary>
internal sealed class ServerNames
{
    private readonly List<string> _problems = [];

    /// <param name="names">The option <c>server_names</c>.</param>
    /// <param name="publicUrl">The option <c>public_url</c>.</param>
    public ServerNames(string host, string names, string publicUrl)
    {
        Host = host;
        PublicUrl = ParseUrl(publicUrl);
        if (PublicUrl is null && publicUrl.Length > 0)
        {
            // The value is not repeated, because it may contain a password.
            _problems.Add("mgr/rest/public_url is ignored, because it is not of the form https://HOST or https://HOST:PORT");
        }

        var listed = names.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries);
        _problems.AddRange(listed.Where(static name => ServerProfile.Normalize(name) is null)
            .Select(static name => $"'{name}' in mgr/rest/server_names is ignored, because it is not an ASCII host name or an IP address"));
        Service = ServerProfile.Normalize(PublicUrl is null ? listed : [PublicUrl.IdnHost, .. listed]);
    }

    /// <inheritdoc cref="ServerSettings.Host"/>
    public string Host { get; }

    /// <summary>The URL to announce in place of this manager's own, or null.</summary>
    public Uri? PublicUrl { get; }

    /// <summary>The names of the service, which are the same on all managers.</summary>
    public string[] Service { get; }

    /// <summary>The names that this manager's certificate needs.</summary>
    public string[] Required => ServerProfile.Normalize([Host, "localhost", "127.0.0.1", "::1", Dns.GetHostName(), .. Service]);

    /// <summary>A warning for each value that is ignored.</summary>
    public IReadOnlyList<string> Problems => _problems;

    /// <summary>A path is refused, because the API's links and its OpenAPI document begin at the root.</summary>
    public static Uri? ParseUrl(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url)
        && url is { Scheme: "https" or "http", UserInfo: "", PathAndQuery: "/", Fragment: "" }
            ? url
            : null;
}
