using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Contract.Replies;

namespace MgrPlatform.Cli.Apply;

/// <summary>Sends the commands of <c>module apply</c>. Each can be repeated safely, so it is sent again during a failover.</summary>
internal sealed class ModuleClient(
    Func<JsonObject, ReadOnlyMemory<byte>, CancellationToken, Task<CommandResult>> send, CancellationToken cancellationToken)
{
    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PackageTimeout = TimeSpan.FromMinutes(21); // The manager gives up after 20.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly string[] PassingStates = ["disabled", "discovered", "warm", "starting", "draining", "stopped"];

    public static JsonObject Command(string prefix, WantedModule module) => new() { ["prefix"] = prefix, ["module"] = module.Name };

    /// <summary>A module can be enabled although no manager has its code.</summary>
    public static bool HasCode(ModuleInfoReader? info) => info is { Folder.Length: > 0 };

    public async Task RequireSupportAsync()
    {
        var command = new JsonObject { ["prefix"] = "module ls", ["format"] = "json" };
        var result = await SendAsync(command);
        if (!result.IsSuccess && -result.Code is not (Errno.Invalid or Errno.NotSupported))
        {
            throw StepFailure.Of(0, command, result);
        }

        if (!result.IsSuccess)
        {
            throw new ApplyException(0, "this needs an mgrp manager or sidecar; next to ceph-mgr, start 'mgrp sidecar' and pass its --dir");
        }
    }

    /// <returns>The output of <c>module info</c>; null if there is no such module.</returns>
    public async Task<ModuleInfoReader?> FindAsync(WantedModule module)
    {
        var command = Command("module info", module);
        var result = await SendAsync(command);
        if (result.Code == -Errno.NotFound)
        {
            return null;
        }

        return result.IsSuccess
            ? new ModuleInfoReader(JsonElement.Parse(result.Output.Span))
            : throw StepFailure.Of(module.Line, command, result);
    }

    /// <summary>Waits for a module that is starting, as after a failover, because it may not have declared its options yet.</summary>
    public Task<ModuleInfoReader?> FindSettledAsync(WantedModule module) => PollAsync(
        () => FindAsync(module),
        static info => info is not { Enabled: true } || !PassingStates.Contains(info.State));

    public async Task<CurrentOptions> ReadOptionsAsync(WantedModule module)
    {
        var command = Command("module options", module);
        command["format"] = "json";
        var result = await SendAsync(command);
        return result.IsSuccess
            ? new CurrentOptions(module.Name, JsonNode.Parse(result.Output.Span)!.AsArray())
            : throw StepFailure.Of(module.Line, command, result);
    }

    /// <returns>The command's JSON output; null if it has failed.</returns>
    public async Task<JsonNode?> QueryAsync(JsonObject command)
    {
        command["format"] = "json";
        var result = await SendAsync(command);
        return result.IsSuccess ? JsonNode.Parse(result.Output.Span) : null;
    }

    /// <exception cref="TimeoutException">There was no reply, so further commands would get none either.</exception>
    public async Task<CommandResult> SendAsync(JsonObject command, ReadOnlyMemory<byte> input = default)
    {
        var mayMigrate = $"{command["prefix"]}" is "module install" or "module upgrade" or "module wait";
        var timeout = mayMigrate ? PackageTimeout : StepTimeout;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        try
        {
            return await PollAsync(() => send(command, input, limit.Token), static result => result.Code != -Errno.TryAgain);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            var step = $"{command["prefix"]} {command["module"] ?? command["name"]}".TrimEnd();
            throw new TimeoutException(
                $"'{step}' got no reply within {timeout.TotalMinutes} minutes; "
                    + "check that the monitors have a quorum and a manager is active, and apply the file again");
        }
    }

    /// <returns>The first result that is final, or the last one before the timeout.</returns>
    public async Task<T> PollAsync<T>(Func<Task<T>> read, Func<T, bool> isFinal)
    {
        var watch = Stopwatch.StartNew();
        var result = await read();
        while (!isFinal(result) && watch.Elapsed < StepTimeout)
        {
            await Task.Delay(PollInterval, cancellationToken);
            result = await read();
        }

        return result;
    }
}
