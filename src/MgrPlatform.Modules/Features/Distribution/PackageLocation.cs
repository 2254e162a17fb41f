using MgrPlatform.Commands;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>Where a manager reads a package or an index: an absolute path of its host, or a URL of HTTP or HTTPS.</summary>
internal static class PackageLocation
{
    private const int MaxRedirects = 20;

    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan DownloadTimeout = TimeSpan.FromMinutes(10);

    /// <exception cref="CommandException">It is neither, or holds a password.</exception>
    public static Uri Parse(string text)
    {
        if (!Uri.TryCreate(text is ['/', ..] ? AsUrl(text) : text, UriKind.Absolute, out var uri)
            || uri.Scheme is not ("file" or "http" or "https"))
        {
            throw new CommandException(Errno.Invalid, "use an http or https URL, or an absolute path that exists on every manager host");
        }

        if (uri.UserInfo.Length > 0)
        {
            throw new CommandException(Errno.Invalid, "the URL must not contain a user name or password");
        }

        return uri;
    }

    /// <summary>Shows only a URL's origin, because its path or query may contain a token.</summary>
    public static string Show(Uri uri) => uri.IsFile ? ControlCharacters.Replace(uri.LocalPath) : $"{uri.Scheme}://{uri.Authority}";

    public static Uri Beside(Uri index, string file) => index.IsFile
        ? Parse(Path.Combine(Path.GetDirectoryName(index.LocalPath)!, file))
        : new Uri(index, Uri.EscapeDataString(file));

    /// <exception cref="CommandException">It cannot be fetched, or is longer than <paramref name="maxBytes"/>.</exception>
    public static async Task CopyAsync(Uri uri, Stream target, long maxBytes, CancellationToken cancellationToken)
    {
        using var whole = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(whole.Token);
        whole.CancelAfter(DownloadTimeout);
        limit.CancelAfter(Silence);
        try
        {
            if (uri.IsFile)
            {
                var problem = Directory.Exists(uri.LocalPath) ? $"{Show(uri)} is a directory" : $"the file {Show(uri)} does not exist";
                await using var file = Posix.TryStat(uri.LocalPath, followLink: true) is { IsFile: true }
                    ? File.OpenRead(uri.LocalPath)
                    : throw new CommandException(Errno.NotFound, $"{problem} on host {Environment.MachineName}");
                await PumpAsync(file, file.Length);
                return;
            }

            using var client = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false });
            using var response = await GetAsync(client, uri, limit.Token);
            await PumpAsync(await response.Content.ReadAsStreamAsync(limit.Token), response.Content.Headers.ContentLength ?? 0);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Failure(
                uri,
                whole.IsCancellationRequested
                    ? $"it took over {DownloadTimeout.TotalMinutes} minutes"
                    : $"no data for {Silence.TotalSeconds} s",
                Errno.TimedOut);
        }
        catch (HttpRequestException error) when (error is { HttpRequestError: HttpRequestError.ProxyTunnelError, StatusCode: { } status })
        {
            throw Failure(uri, $"the proxy returned HTTP status {(int)status}"); // The message has the proxy's URL.
        }
        catch (Exception error) when (error is HttpRequestException or IOException or UnauthorizedAccessException)
        {
            throw Failure(uri, ModuleText.Printable(error.GetBaseException().Message));
        }

        async Task PumpAsync(Stream source, long announced)
        {
            var buffer = new byte[64 * 1024];
            for (long copied = 0; await source.ReadAsync(buffer, limit.Token) is > 0 and var count;)
            {
                if (Math.Max(announced, copied += count) > maxBytes)
                {
                    throw Failure(uri, $"the file is larger than {maxBytes >> 20} MiB", Errno.FileTooBig);
                }

                await target.WriteAsync(buffer.AsMemory(0, count), limit.Token);
                limit.CancelAfter(Silence);
            }
        }
    }

    /// <summary>Follows redirects itself, because <see cref="HttpClient"/> does not check their scheme.</summary>
    private static async Task<HttpResponseMessage> GetAsync(HttpClient client, Uri uri, CancellationToken cancellationToken)
    {
        var current = uri;
        for (var redirects = 0; redirects <= MaxRedirects; redirects++)
        {
            var response = await client.GetAsync(current, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            if (response.IsSuccessStatusCode)
            {
                return response;
            }

            var (status, location) = ((int)response.StatusCode, response.Headers.Location);
            response.Dispose();
            if (status is not (>= 300 and <= 303 or 307 or 308) || location is null)
            {
                throw Failure(uri, $"the server returned HTTP status {status}");
            }

            if (!Uri.TryCreate(current, location, out var next) || next.Scheme is not ("http" or "https"))
            {
                throw Failure(uri, "the server redirects to a URL that is not http or https");
            }

            if (current.Scheme == "https" && next.Scheme == "http")
            {
                throw Failure(uri, "the server redirects from https to http");
            }

            current = next;
        }

        throw Failure(uri, $"the server sent more than {MaxRedirects} redirects");
    }

    private static CommandException Failure(Uri uri, string reason, int errno = Errno.InputOutput) =>
        new(errno, $"cannot {(uri.IsFile ? "read" : "download from")} {Show(uri)}: {reason}");

    /// <summary>Given a bare path, <see cref="Uri"/> mangles percent signs and letters outside ASCII.</summary>
    private static string AsUrl(string path) =>
        "file:///" + string.Join('/', path.Split('/', StringSplitOptions.RemoveEmptyEntries).Select(Uri.EscapeDataString));
}
