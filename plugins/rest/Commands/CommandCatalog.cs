using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.Plugins.Rest.Server;

namespace MgrPlatform.Plugins.Rest.Commands;

/// <summary>All module or monitor commands. They are fetched again for an unknown command and for every listing.</summary>
internal sealed class CommandCatalog(ModuleHost host, CephTarget target)
{
    private ImmutableSortedDictionary<string, CommandDescription> _known = ImmutableSortedDictionary<string, CommandDescription>.Empty;

    public CephTarget Target => target;

    public async Task<IReadOnlyCollection<CommandDescription>> ListAsync(CancellationToken cancellationToken)
    {
        var reply = await host.SendCommandAsync(
            target, new JsonObject { ["prefix"] = "get_command_descriptions", ["format"] = "json" }, cancellationToken);
        if (!reply.IsSuccess)
        {
            throw new ProblemException(
                HttpStatus.OfErrno(reply.Code), $"cannot list the {target.Type} commands: {reply.Status}", reply.Code);
        }

        var list = ImmutableSortedDictionary.CreateBuilder<string, CommandDescription>(StringComparer.Ordinal);
        foreach (var entry in JsonElement.Parse(reply.Output).EnumerateObject())
        {
            var command = CommandDescription.Read(entry.Value);
            if (!command.IsRetired)
            {
                list.TryAdd(command.Prefix, command);
            }
        }

        _known = list.ToImmutable();
        return [.. _known.Values];
    }

    /// <summary>Whether the command was in the most recently fetched listing.</summary>
    public bool Has(string prefix) => _known.ContainsKey(prefix);

    public async Task<CommandDescription> FindAsync(string prefix, CancellationToken cancellationToken)
    {
        if (_known.TryGetValue(prefix, out var known))
        {
            return known;
        }

        await ListAsync(cancellationToken);
        if (_known.TryGetValue(prefix, out known))
        {
            return known;
        }

        var explanation = await ExplainAsync(prefix, cancellationToken);
        throw ProblemException.NotFound(
            $"unknown command '{prefix}'; GET /api/v2/cluster/command lists all commands\n{explanation}".TrimEnd());
    }

    /// <summary>The command may belong to a module that is building or has failed. Empty if the host knows of none.</summary>
    private async Task<string> ExplainAsync(string prefix, CancellationToken cancellationToken)
    {
        var command = new JsonObject { ["prefix"] = "module explain", ["word"] = prefix.Split(' ')[0], ["format"] = "json" };
        var reply = await host.SendCommandAsync(CephTarget.Mgr, command, cancellationToken);
        return reply.IsSuccess ? JsonElement.Parse(reply.Output).GetProperty("text").GetString()! : "";
    }
}
