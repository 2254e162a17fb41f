using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Distribution;

/// <summary>Where a manager reads a package or an index: an absolute path of its host, or a URL of HTTP or HTTPS.</summary>
internal static class PackageLocation
{
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(10);

    /// <exception cref="CommandException">It is neither, or holds a password.</exception>
    public static Uri Parse(string text) =>
        !Uri.TryCreate(text is ['/', ..] ? AsUrl(text) : text, UriKind.Absolute, out var uri)
        || uri.Scheme is not ("file" or "http" or "https")
            ? throw new CommandException(Errno.Invalid, "name a URL with http or https, or an absolute path on the managers' hosts")
            : uri.UserInfo.Length > 0 ? throw new CommandException(Errno.Invalid, "a URL may not hold a user or a password")
            : uri;

    /// <summary>Without its query, which may be a secret.</summary>
    public static string Show(Uri uri) => uri.IsFile ? uri.LocalPath : uri.GetLeftPart(UriPartial.Path);

    public static Uri Beside(Uri index, string file) => index.IsFile
        ? Parse(Path.Combine(Path.GetDirectoryName(index.LocalPath)!, file))
        : new Uri(index, Uri.EscapeDataString(file));

    /// <exception cref="CommandException">It cannot be had, or is longer than <paramref name="mostBytes"/>.</exception>
    public static async Task CopyAsync(Uri uri, Stream target, long mostBytes, CancellationToken cancellationToken)
    {
        using var whole = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(whole.Token);
        whole.CancelAfter(Longest);
        limit.CancelAfter(Silence);
        try
        {
            if (uri.IsFile)
            {
                await using var file = Posix.TryStat(uri.LocalPath, followLink: true) is { IsFile: true }
                    ? File.OpenRead(uri.LocalPath)
                    : throw new CommandException(Errno.NotFound, $"there is no file {Show(uri)} on {Environment.MachineName}");
                await PumpAsync(file, file.Length);
                return;
            }

            using var client = new HttpClient();
            using var response = await client.GetAsync(uri, HttpCompletionOption.ResponseHeadersRead, limit.Token);
            var content = response.EnsureSuccessStatusCode().Content;
            await PumpAsync(await content.ReadAsStreamAsync(limit.Token), content.Headers.ContentLength ?? 0);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new CommandException(
                Errno.TimedOut, $"{Show(uri)} was silent for {Silence.TotalSeconds} s, or took more than {Longest.TotalMinutes} minutes");
        }
        catch (Exception error) when (error is HttpRequestException or IOException or UnauthorizedAccessException)
        {
            throw new CommandException(Errno.InputOutput, $"{Show(uri)} cannot be fetched: {error.GetBaseException().Message}");
        }

        async Task PumpAsync(Stream source, long announced)
        {
            var buffer = new byte[64 * 1024];
            for (long copied = 0; await source.ReadAsync(buffer, limit.Token) is > 0 and var count;)
            {
                if (Math.Max(announced, copied += count) > mostBytes)
                {
                    throw new CommandException(Errno.FileTooBig, $"{Show(uri)} is larger than {mostBytes >> 20} MiB");
                }

                await target.WriteAsync(buffer.AsMemory(0, count), limit.Token);
                limit.CancelAfter(Silence);
            }
        }
    }

    /// <summary>Given a bare path, <see cref="Uri"/> mangles percent signs and letters outside ASCII.</summary>
    private static string AsUrl(string path) =>
        "file:///" + string.Join('/', path.Split('/', StringSplitOptions.RemoveEmptyEntries).Select(Uri.EscapeDataString));
}
