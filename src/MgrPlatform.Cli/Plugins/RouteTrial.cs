using MgrPlatform.Cli.Plugins.Testing;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Hosting;

namespace MgrPlatform.Cli.Plugins;

/// <summary>Calls a GET route for <c>module check</c>. A stream may be endless, so only its beginning is read, and discarded.</summary>
internal static class RouteTrial
{
    private const int MaxBytes = 16 << 20;
    private const int ChunkBytes = 256 << 10;

    private static readonly TimeSpan ReadTime = TimeSpan.FromSeconds(2);

    public static async Task<CommandResult> RunAsync(ModuleHost host, string module, ModuleRoute route, CancellationToken cancellationToken)
    {
        // An application need not have a page at its root. Its own 404 shows that it has started.
        var (path, firstError) = route is { Mount: { } root, OpenApi: null } ? (root, 500) : (route.OpenApi ?? route.Path, 400);
        try
        {
            var response = await new ModuleRequests(host, module).SendAsync("GET", path, body: [], cancellationToken);
            await ReadBeginningAsync(response, cancellationToken);
            return response.Status < firstError
                ? CommandResult.Done
                : CommandResult.Failure(Errno.InputOutput, $"HTTP status {response.Status}{(route.Mount is null ? "" : $" for {path}")}");
        }
        catch (CommandException error)
        {
            return CommandResult.Failure(error.Errno, error.Message);
        }
        catch (OperationCanceledException)
        {
            return CommandResult.Failure(Errno.TimedOut, "it timed out");
        }
        catch (IOException aborted)
        {
            // The host records the module's failure only after it has aborted the stream.
            await host.CatchUpAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return CommandResult.Failure(Errno.InputOutput, aborted.Message);
        }
    }

    private static async Task ReadBeginningAsync(ToolResponse response, CancellationToken cancellationToken)
    {
        await using var body = response.Body;
        var chunk = new byte[ChunkBytes];

        // A download has the time of a handler for its first bytes, but an event stream may have nothing to report.
        var total = RouteHeaderRules.IsEventStream(response.Headers["content-type"]) ? 0 : await body.ReadAsync(chunk, cancellationToken);
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        enough.CancelAfter(ReadTime);
        try
        {
            while (total < MaxBytes && await body.ReadAsync(chunk, enough.Token) is > 0 and var length)
            {
                total += length;
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The stream has worked so far.
        }
    }
}
