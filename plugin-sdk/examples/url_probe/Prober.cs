using Microsoft.Extensions.Logging;

namespace UrlProbe;

public sealed record Probe(string Url, bool IsUp, string Detail, DateTimeOffset Time);

/// <summary>A typed HTTP client that requests one URL.</summary>
public sealed class Prober(HttpClient http, TimeProvider time, ILogger<Prober> logger)
{
    public async Task<Probe> ProbeAsync(string url, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || uri.Scheme is not ("http" or "https"))
        {
            return Result(isUp: false, "is not an HTTP URL");
        }

        using var deadline = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            using var response = await http.GetAsync(uri, HttpCompletionOption.ResponseHeadersRead, either.Token);
            return Result(response.IsSuccessStatusCode, $"returned status {(int)response.StatusCode}");
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            return Result(isUp: false, $"did not respond in {timeout.TotalSeconds} s");
        }
        catch (HttpRequestException error)
        {
            logger.LogWarning(error, "Cannot reach {Host}", uri.Host);
            return Result(isUp: false, $"is unreachable: {error.Message}");
        }

        Probe Result(bool isUp, string detail) => new(url, isUp, detail, time.GetUtcNow());
    }
}
