using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Hosting;

namespace MgrPlatform.Cli.Sidecar;

/// <summary>The module of <c>mgrp run</c>. Its action log ends with the process, so the reply lists what was held back.</summary>
internal sealed class SingleModule(SidecarHost sidecar, string module, WaitIndicator waits) : ICommandEndpoint
{
    private const int MaxActions = 500;

    public string Name => module;

    public bool KeepsState => sidecar.StateAccess.KeepsState(module);

    public required bool MayWriteStore { get; init; }

    public void FilterCalls(Func<string, string?> findRefusal) => sidecar.StateAccess.FilterCalls(findRefusal);

    public Task<CommandTable> DescribeAsync(CancellationToken cancellationToken) =>
        Task.FromResult(new CommandTable(sidecar.Modules.Commands.Entries.Where(entry => entry.Owner == module)));

    public async Task<CommandResult> SendAsync(JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        using var wait = waits.Begin($"'{command["prefix"]}' to finish");
        var caller = CommandCaller.Local with { Origin = "mgrp run" };
        var result = await sidecar.ExecuteAsync(new CommandRequest(command, input, caller), cancellationToken);
        var pointer = $"see 'ceph module actions {module}'";
        if (!result.Status.Contains(pointer, StringComparison.Ordinal))
        {
            return result;
        }

        var held = (await ListActionsAsync(cancellationToken)).Where(static action => $"{action!["result"]}" == "observed");
        var lines = string.Concat(held.Select(static action => $"\n  {action!["command"]}"));
        return result with { Status = result.Status.Replace(pointer, $"'mgrp run --act' sends them:{lines}", StringComparison.Ordinal) };
    }

    private async Task<JsonArray> ListActionsAsync(CancellationToken cancellationToken)
    {
        var list = new JsonObject { ["prefix"] = "module actions", ["module"] = module, ["count"] = MaxActions, ["format"] = "json" };
        var actions = await sidecar.ExecuteAsync(new CommandRequest(list, default, CommandCaller.Local), cancellationToken);
        return JsonNode.Parse(actions.Output.Span)!.AsArray();
    }
}
